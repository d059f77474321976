# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Unmounts everything below a directory: volumes of pods, layers of containers.

# unmount_below PATH: the latest mount first. Fails where one stays, so that nobody deletes through it.
unmount_below() {
  below=$(readlink -f "$1") || return 1
  points=''
  while read -r _ point _; do
    # The kernel writes blanks and backslashes of names as octal escapes.
    case $point in
      *\\*) plain=$(printf '%b/' "$point") plain=${plain%/} ;;
      *) plain=$point ;;
    esac
    case $plain in
      "$below"/*) points="$point $points" ;;
    esac
  done </proc/self/mounts
  for point in $points; do
    plain=$(printf '%b/' "$point") plain=${plain%/}
    umount "$plain" 2>/dev/null || umount -l "$plain" || return 1
  done
}
