# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Replaces files and links atomically, and restores what was there before.

# fresh PATH TEMPORARY: makes its folder; $temp is free, and is only ever written as a new file.
fresh() {
  folder "${1%/*}" || return 1
  temp=$2
  if [ -e "$temp" ] || [ -L "$temp" ]; then
    rm -f "$temp" || return 1
  fi
  set -C
}

# place PATH MODE OWNER:GROUP: $temp becomes PATH, on the disk before it has the name.
place() {
  store "$2" "$3" && place_link "$1"
}

# store MODE OWNER:GROUP: $temp gets its mode and owner, and is on the disk.
store() {
  set +C
  chown "$2" "$temp" && chmod "$1" "$temp" || return 1
  # Without -d, the sync of uutils flushes all file systems.
  sync -d "$temp" 2>/dev/null || sync
}

place_link() {
  set +C
  if [ -d "$1" ]; then
    # mv would move into it.
    [ -L "$1" ] || { refuse "$1 is a directory"; return 1; }
    rm -f "$1" || return 1
  fi
  mv -f "$temp" "$1" && label "$1" || return 1
  # The name is on the disk before a record says that the host has the file.
  sync -d "${1%/*}/" 2>/dev/null || sync
}

# label PATH: SELinux goes by the label of the place where a file came to be, which a rename or a link
# keeps: a program out of our cache would be one that no unit may start.
label() {
  if [ -z "${labels-}" ]; then
    labels=no
    if command -v restorecon >/dev/null 2>&1 && selinuxenabled 2>/dev/null; then labels=yes; fi
  fi
  # Not every file system holds labels.
  [ "$labels" = no ] || restorecon "$1" || return 0
}

# folder PATH
folder() {
  [ -z "$1" ] || [ -d "$1" ] && return 0
  umask 022
  mkdir -p "$1"
  made=$?
  umask 077
  return "$made"
}

# give_back PATH TEMPORARY KEPT PRIOR LEVELS: takes PATH away, or puts back what was there before us,
# and the folders that we made for it where they are empty.
give_back() {
  rm -f "$2" || return 1
  if [ "$4" = K ]; then
    # Once it is given back, PATH is no longer ours.
    if [ -e "$3" ] || [ -L "$3" ]; then mv -f "$3" "$1" && label "$1" || return 1; fi
    return 0
  fi
  if [ -d "$1" ] && [ ! -L "$1" ]; then
    refuse "$1 is a directory now, and not ours"
    return 1
  fi
  rm -f "$1" || return 1
  leave "$1" "$5"
}

# leave PATH LEVELS: removes as many folders above it, as far as they are empty.
leave() {
  up=${1%/*} levels=$2
  while [ -n "$up" ] && [ "$levels" -gt 0 ]; do
    if [ -d "$up" ]; then rmdir "$up" 2>/dev/null || return 0; fi
    up=${up%/*} levels=$((levels - 1))
  done
}
