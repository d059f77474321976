# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Copies images into CRI-O's store with skopeo, and removes them.

crio_store='/var/lib/containers/storage+/run/containers/storage'

# import_crio_image REFERENCE SOURCE DRIVER: the archive is ours, so no policy has a say. skopeo applies the umask
# to each layer's top folder, and leaves a layer that exists as it is.
import_crio_image() {
  (umask 022 && skopeo --insecure-policy copy -q "$2" "containers-storage:[$3@$crio_store]$1") || return 1
  closed_layers | while read -r layer; do chmod 0555 "$layer" || exit 1; done || return 1
  has_crio_image "$1" || { refuse "$2 holds no image $1"; return 1; }
}

# remove_crio_image REFERENCE DRIVER: one that containers still use goes with the store, if that is ours.
remove_crio_image() {
  has_crio_image "$1" && command -v skopeo >/dev/null 2>&1 || return 0
  skopeo --insecure-policy delete "containers-storage:[$2@$crio_store]$1" >/dev/null 2>&1
  return 0
}
