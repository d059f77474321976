# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Removes Kubewright's own records from a host after everything else.

# finish: removes the manifest if everything else is gone.
finish() {
  # shellcheck disable=SC2034 # read in steps.sh
  outdated=''
  [ ! -d /run/systemd/system ] || systemctl daemon-reload || failed=$((failed + 1))
  [ "$failed" -eq 0 ] || stop "$failed steps failed; correct their errors, then run reset again"
  # An interrupted backup may have left copies beside volumes.
  for link in "${state:?}"/copies/*/*; do [ ! -L "$link" ] || rm -rf -- "$(readlink "$link")" || exit 1; done
  for folder in boot cache copies ending former placed prior saved seals shared stamps tmp; do
    rm -rf "${state:?}/$folder" || exit 1
  done
  rm -f "$state/identity.new" "$state/identity" || exit 1
  rm -f "$state/owner.new" "$state/owner" "$state/manifest.new" "$state/manifest" "$state/lock" || exit 1
  if [ ! -L "$state" ]; then
    rmdir "$state" || stop "cannot remove $state: it has files of other software"
    return
  fi
  up=$(readlink "$state") levels=3
  rmdir "$up" || stop "cannot remove $up: it has files of other software"
  rm -f "$state" || exit 1
  # Kubewright created its parent folders too. Those that are not empty stay.
  while [ "$levels" -gt 0 ]; do
    up=${up%/*} levels=$((levels - 1))
    rmdir "$up" 2>/dev/null || remove_flash_image "$up" || return 0
  done
}

# remove_flash_image DIRECTORY: removes the image mounted there, unless it has files of other software.
remove_flash_image() {
  [ -f "$1.img" ] || return 1
  for inside in "$1"/* "$1"/.[!.]*; do
    ! is_content "$inside" || return 1
  done
  { umount "$1" || umount -l "$1"; } 2>/dev/null || stop "cannot unmount $1; reload the switch, then delete $1.img"
  rm -f "$1.img" && rmdir "$1"
}
