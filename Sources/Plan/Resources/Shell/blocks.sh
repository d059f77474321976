# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes the lines between two markers from a file.

# without_block PATH BEGIN END: the file without our lines, byte for byte, goes to $temp.
without_block() {
  true >"$temp" || return 1
  set +C
  [ -f "$1" ] || return 0
  number=0 first='' last=''
  while IFS= read -r line || [ -n "$line" ]; do
    number=$((number + 1))
    case $line in
      "$2") [ -n "$first" ] || first=$number ;;
      "$3") [ -z "$first" ] || [ -n "$last" ] || last=$number ;;
    esac
  done <"$1"
  if [ -z "$last" ]; then
    # An end that somebody deleted: only the marker itself is surely ours.
    last=$first
  fi
  if [ -z "$first" ]; then
    cat "$1" >>"$temp" || return 1
  else
    [ "$first" -eq 1 ] || head -n "$((first - 1))" "$1" >>"$temp" || return 1
    tail -n "+$((last + 1))" "$1" >>"$temp" || return 1
  fi
  # Our first line must not continue somebody's last.
  [ ! -s "$temp" ] || [ -z "$(tail -c 1 "$temp")" ] || printf '\n' >>"$temp"
}

# drop_empty PATH INTERPRETER: removes a script of which nothing else than its first line is left.
drop_empty() {
  [ "$(cat "$temp")" = "$2" ] || return 1
  rm -f "$temp" "$1"
}

# load_profile NAME: lets AppArmor read a profile again. It may be off, or its package may be gone.
load_profile() {
  [ ! -f "/etc/apparmor.d/$1" ] || apparmor_parser -r -T "/etc/apparmor.d/$1" || :
}
