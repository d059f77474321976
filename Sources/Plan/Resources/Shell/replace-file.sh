# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Replaces a file that belongs to somebody else, and keeps its mode and owner.

# replace_other PATH [MODE]: $temp takes the mode and owner that PATH has.
replace_other() {
  mode=${2-644}
  if [ -f "$1" ]; then
    owned=$(stat -c %u:%g "$1") && mode=$(stat -c %a "$1") || return 1
  else
    # On FAT, a new file cannot get another group than the one that it has.
    owned=$(stat -c %u:%g "$temp") || return 1
  fi
  target=$1
  # A link stays one: what it leads to is replaced.
  if [ -L "$1" ]; then target=$(readlink -f "$1") || return 1; fi
  if mountpoint_of "$target"; then
    overwrite "$target"
    return
  fi
  if [ "$target" != "$1" ]; then
    away=${target%/*}/${temp##*/}
    cat "$temp" >"$away" || { rm -f "$away"; return 1; }
    rm -f "$temp" || return 1
    temp=$away
  fi
  place "$target" "$mode" "$owned"
}

# overwrite PATH: for a file that is bound in from elsewhere (containers), which no rename replaces. If
# the disk is full, it gets its old contents back.
overwrite() {
  cp "$1" "$temp.old" || { rm -f "$temp.old"; return 1; }
  cat "$temp" >"$1"
  written=$?
  sync -d "$1" 2>/dev/null || sync
  [ "$written" -eq 0 ] || cat "$temp.old" >"$1" || return 1
  rm -f "$temp" "$temp.old"
  return "$written"
}

mountpoint_of() {
  while read -r _ point _; do
    [ "$point" != "$1" ] || return 0
  done </proc/self/mounts
  return 1
}
