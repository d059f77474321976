# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints which archive a folder was unpacked from, and whether it lacks a program.

# unpacked LABEL FOLDER PROGRAM...: an empty folder counts as none.
unpacked() {
  while [ $# -gt 0 ]; do
    if [ -L "$2" ] || [ -n "$(ls -A "$2" 2>/dev/null)" ]; then printf 'exists %s\n' "$1"; fi
    if [ ! -L "$2" ] && [ -f "$2/.kubewright-archive" ]; then
      printf 'stamp %s %s\n' "$1" "$(tr -cd 0-9a-f <"$2/.kubewright-archive")"
      [ -x "$2/$3" ] || printf 'value %s incomplete\n' "$1"
    fi
    shift 3
  done
}
