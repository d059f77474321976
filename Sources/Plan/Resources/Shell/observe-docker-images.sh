# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Looks for images in Docker Engine.

# docker_runs: asked of systemd, as asking Docker's socket would start it.
docker_runs() {
  command -v docker >/dev/null 2>&1 &&
    [ "$(systemctl is-active docker.service 2>/dev/null)" = active ]
}

# docker_images: a frozen Docker never answers.
docker_images() {
  limit=$(command -v timeout)
  docker_runs && ${limit:+timeout 30} docker images --format '{{.Repository}}:{{.Tag}}' 2>/dev/null
}

# has_image REFERENCE LIST
has_image() {
  case "
$2
" in
    *"
$1
"*) return 0 ;;
  esac
  return 1
}

# images_docker LABEL REFERENCE...
images_docker() {
  images=$(docker_images) || return 0
  while [ $# -gt 0 ]; do
    ! has_image "$2" "$images" || printf 'exists %s\n' "$1"
    shift 2
  done
}
