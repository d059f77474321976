# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Looks for images in containerd.

# images_ctr SECONDS ARGUMENT...: runs `ctr images`, which SUSE calls containerd-ctr.
images_ctr() {
  client=ctr wait=$1
  shift
  command -v ctr >/dev/null 2>&1 || client=containerd-ctr
  "$client" --connect-timeout "${wait}s" -n k8s.io images "$@"
}

# Without a socket nothing answers, and ctr would wait.
containerd_images() {
  [ -S /run/containerd/containerd.sock ] || return 1
  images_ctr 3 ls -q 2>/dev/null
}

images_containerd() {
  images=$(containerd_images) || return 0
  while [ $# -gt 0 ]; do
    case "
$images
" in
      *"
$2
"*) printf 'exists %s\n' "$1" ;;
    esac
    shift 2
  done
}
