# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Checks whether overlays work in the folders where runtimes store images.
# XFS needs file types in directories. The superblock has this bit: in version 5 the first bit at 216
# (fs/xfs/libxfs/xfs_format.h: XFS_SB_FEAT_INCOMPAT_FTYPE), in version 4 a bit of the word at 200
# (XFS_SB_VERSION2_FTYPE). A test mount would write to the host, and proves nothing: kernels allow it,
# but deleted files reappear.

file_types() {
  places=''
  for folder in $storage_folders; do
    place=$folder
    while [ ! -e "$place" ]; do place=${place%/*}; done
    places="$places ${place:-/}"
  done
  # shellcheck disable=SC2086 # one word for each path
  df -P $places 2>/dev/null | {
    read -r _
    harmless=''
    for folder in $storage_folders; do
      read -r device _ _ _ _ point || return 0
      [ "$point" != "$harmless" ] || continue
      if ! lacks_file_types "$device" "$point"; then
        harmless=$point
      # Docker checks this itself, and selects another storage driver.
      elif [ "$folder" != /var/lib/docker ] || docker_overlays; then
        printf 'no-file-types %s\n' "$folder"
      fi
    done
  }
}

# docker_overlays: fails if a running Docker uses another storage driver.
docker_overlays() {
  command -v docker >/dev/null 2>&1 || return 0
  [ "$(systemctl is-active docker.service 2>/dev/null)" = active ] || return 0
  case $(docker info -f '{{.Driver}}' 2>/dev/null) in
    overlay* | '') return 0 ;;
  esac
  return 1
}

# lacks_file_types DEVICE MOUNT-POINT: succeeds if the file system has no file types.
lacks_file_types() {
  mounted_at "$2" && [ "$mount_type" = xfs ] || return 1
  # shellcheck disable=SC2046 # bytes
  set -- "$1" "$2" $(od -An -v -tu1 -N 220 "$1" 2>/dev/null)
  # The superblock starts with XFSB. The version is in the last four bits of two bytes.
  if [ "$#" = 222 ] && [ "$3 $4 $5 $6" = '88 70 83 66' ]; then
    shift 2
    version=$(($(byte 101 "$@") & 15))
    [ "$version" != 5 ] || return $(($(byte 219 "$@") & 1))
    return $((($(byte 202 "$@") >> 1) & 1))
  fi
  case $(xfs_info "$2" 2>/dev/null) in
    *ftype=0*) return 0 ;;
  esac
  return 1
}

# byte NUMBER BYTE...: prints a byte by its number.
byte() {
  shift "$(($1 + 1))"
  printf '%s' "$1"
}
