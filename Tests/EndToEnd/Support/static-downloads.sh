# SPDX-License-Identifier: Apache-2.0
# Stand-ins for what docs/eos.md downloads for 32-bit switches. Source this file after scripts/lib.sh.
# shellcheck shell=sh

# static_downloads prints a directory with two sources of artifacts, made of conda-forge's builds:
#   published  the static amd64 binaries of Kubernetes v1.20.2, etcd and the CNI plugins
#   images     coredns.tar, in the format of `crane pull`
static_downloads() (
  downloads=$KUBEWRIGHT_CACHE/releases/static-downloads-1
  mkdir -p "${downloads%/*}"
  exec 8>"$downloads.lock"
  flock 8
  if [ ! -d "$downloads" ]; then
    install_missing readelf:binutils perl:perl-base || exit
    kubernetes=$(release 1.20.3) && etcd=$(old_etcd 3.4.16) && plugins=$(network_plugins) || exit
    conda_forge "$KUBEWRIGHT_CACHE/releases/coredns" coredns=1.8.4 || exit
    binaries=$downloads.part/published/amd64
    rm -rf "$downloads.part"
    mkdir -p "$binaries" "$downloads.part/images"
    # conda-forge has no 1.20.2, the only release that `build` compiles, so the next patch gets its version string.
    for name in kube-apiserver kube-controller-manager kube-scheduler kube-proxy; do
      perl -0777 -pe 's/\0v1\.20\.3(?=\0)/\0v1.20.2/g' "$kubernetes/$name" >"$binaries/$name" || exit
      chmod +x "$binaries/$name"
    done
    cp "$etcd/etcd" "$etcd/etcdctl" "$plugins/bridge" "$plugins/host-local" "$plugins/loopback" "$plugins/portmap" \
      "$binaries" || exit
    for file in "$binaries"/* "$KUBEWRIGHT_CACHE/releases/coredns/bin/coredns"; do
      headers=$(readelf -lW "$file") || exit
      case $headers in *INTERP*) echo "${0##*/}: $file is dynamically linked, unlike the published one" >&2 && exit 1 ;; esac
    done
    write_crane_archive "$KUBEWRIGHT_CACHE/releases/coredns/bin/coredns" registry.k8s.io/coredns:1.7.0 \
      "$downloads.part/images/coredns.tar" || exit
    mv "$downloads.part" "$downloads" || exit
  fi
  printf '%s\n' "$downloads"
)

# write_crane_archive BINARY IMAGE FILE writes an amd64 image that runs BINARY. Like crane, it compresses the layer,
# and names the configuration after its digest.
write_crane_archive() (
  parts=$(mktemp -d)
  trap 'rm -rf "$parts"' EXIT
  cd "$parts" || exit
  digest_of() { sha256sum "$1" | cut -d ' ' -f 1; }
  tar -cf layer --owner=0 --group=0 --mtime=@0 -C "${1%/*}" "${1##*/}" && gzip -1 -n -k layer || exit
  printf '{"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/%s"]},
    "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}' "${1##*/}" "$(digest_of layer)" >config
  config=sha256:$(digest_of config) layer=$(digest_of layer.gz).tar.gz
  mv config "$config" && mv layer.gz "$layer" || exit
  printf '[{"Config": "%s", "RepoTags": ["%s"], "Layers": ["%s"]}]' "$config" "$2" "$layer" >manifest.json
  tar -cf "$3" --owner=0 --group=0 --mtime=@0 "$config" "$layer" manifest.json
)

# with_static_downloads copies the guide's spec, with the two directories in place of `published` and `images`.
with_static_downloads() (
  downloads=$(static_downloads) || exit
  DOWNLOADS=$downloads awk '
    function replace(text, directory) {
      at = index($0, text)
      if (at) $0 = substr($0, 1, at - 1) "{directory: \"" ENVIRON["DOWNLOADS"] "/" directory "\"}" substr($0, at + length(text))
    }
    /^  artifacts: / { replace("published", "published"); replace("{directory: images}", "images") }
    { print }'
)
