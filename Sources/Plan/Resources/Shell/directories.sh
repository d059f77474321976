# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Creates directories, and removes them with or without their contents.

# directory PATH MODE OWNER:GROUP
directory() {
  if [ ! -d "$1" ]; then
    if [ -e "$1" ] || [ -L "$1" ]; then
      refuse "$1 is there and no directory"
      return 1
    fi
    folder "${1%/*}" && mkdir "$1" && label "$1" || return 1
  fi
  chown "$3" "$1" && chmod "$2" "$1"
}

# leave_directory PATH OURS-OR-DASH PRIOR LEVELS MODE:OWNER:GROUP. PRIOR: N nothing was there, E it was
# empty, D it held something, which may be anybody's.
leave_directory() {
  [ -d "$1" ] || return 0
  # Other software still needs the package, and may keep its own data here.
  case $spared in *" $1 "*) return 0 ;; esac
  if [ "$2" = ours ] && [ "$3" != D ]; then
    unmount_below "$1" || return 1
    for inside in "$1"/* "$1"/.[!.]* "$1"/..?*; do
      if is_content "$inside"; then remove_tree "$inside" || return 1; fi
    done
  elif [ "$2" = ours ] && [ -d "$1/member/wal" ]; then
    # This may be the last copy of etcd's data. In its place, the host could never join again.
    mv "$1/member" "$1/replaced-$(date -u +%Y%m%dT%H%M%SZ)" || return 1
  fi
  if [ "$3" != N ]; then
    [ -z "$5" ] || { chown "${5#*:}" "$1/." && chmod "${5%%:*}" "$1/."; }
    return
  fi
  if [ -L "$1" ]; then return 0; fi
  rmdir "$1" 2>/dev/null || return 0
  leave "$1" "$4"
}

# remove_tree PATH: some storage drivers make the mount points of their volumes immutable.
remove_tree() {
  rm -rf "$1" 2>/dev/null && return
  [ -L "$1" ] || chattr -R -i -a "$1" 2>/dev/null
  rm -rf "$1"
}
