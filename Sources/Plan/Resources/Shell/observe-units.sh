# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the state of systemd units, and the stamps of their last starts.

# units LABEL NAME STAMP-FILE...
units() {
  labels='' count=$#
  while [ "$count" -gt 0 ]; do
    labels="$labels $1"
    if [ -f "$3" ] && read -r stamp <"$3"; then printf 'stamp %s %s\n' "$1" "$stamp"; fi
    set -- "$@" "$2"
    shift 3
    count=$((count - 3))
  done
  command -v systemctl >/dev/null 2>&1 || return 0
  set -- -p Id -p LoadState -p ActiveState -p SubState -p UnitFileState "$@"
  found=$(systemctl show -p NeedDaemonReload "$@" 2>/dev/null)
  case $found in
    *NeedDaemonReload=yes*)
      # What nobody edits is changed only if systemd says it of all units, because another was enabled.
      [ "$(systemctl show -p NeedDaemonReload basic.target 2>/dev/null)" != NeedDaemonReload=yes ] \
        || found=$(systemctl show "$@" 2>/dev/null)
      ;;
  esac
  printf 'units%s\n%s\nunits-end\n' "$labels" "$found"
}
