# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Looks for images in CRI-O's store. Each storage driver has its own index.

# images_crio LABEL REFERENCE...
images_crio() {
  closed=$(closed_layers)
  while [ $# -gt 0 ]; do
    if has_crio_image "$2"; then
      printf 'exists %s\n' "$1"
      [ -z "$closed" ] || printf 'value %s closed\n' "$1"
    fi
    shift 2
  done
}

# closed_layers: prints the layers that only root may enter.
closed_layers() (
  set +f
  store=/var/lib/containers/storage
  stat -c '%a %n' "$store"/overlay/*/diff "$store"/vfs/dir/* "$store"/btrfs/subvolumes/* 2>/dev/null \
    | sed -n 's/^500 //p'
)

has_crio_image() {
  for index in /var/lib/containers/storage/*-images/images.json; do
    [ ! -f "$index" ] || ! grep -qF "\"$1\"" "$index" || return 0
  done
  return 1
}
