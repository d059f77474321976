# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints which archive a directory was unpacked from, and whether it lacks a file.

# unpacked LABEL DIRECTORY...: an empty directory counts as none.
unpacked() {
  while [ $# -gt 0 ]; do
    if [ -L "$2" ] || [ -n "$(ls -A "$2" 2>/dev/null)" ]; then printf 'exists %s\n' "$1"; fi
    if [ ! -L "$2" ] && [ -f "$2/.kubewright-archive" ]; then
      printf 'stamp %s %s\n' "$1" "$(tr -cd 0-9a-f <"$2/.kubewright-archive")"
      lost=$2/.kubewright-files
      [ ! -f "$lost" ] || lost=$(lost_file "$2")
      [ -z "$lost" ] || printf 'value %s %s\n' "$1" "$lost"
    fi
    shift 2
  done
}

# lost_file DIRECTORY: prints the first unpacked file that is missing, empty or no longer executable.
lost_file() {
  while read -r kind name; do
    case $kind in
      x) [ -s "$1/$name" ] && [ -x "$1/$name" ] ;;
      f) [ -s "$1/$name" ] ;;
      *) [ -L "$1/$name" ] ;;
    esac || { printf '%s\n' "$1/$name"; return; }
  done <"$1/.kubewright-files"
}
