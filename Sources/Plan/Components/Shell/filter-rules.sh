# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Changes iptables rules.

# The option to wait for the lock came with iptables 1.6.2.
restore() {
  if "$iptables-restore" --help </dev/null 2>&1 | grep -q -e --wait; then
    "$iptables-restore" -w --noflush
  else
    "$iptables-restore" --noflush
  fi
}

jump() {
  $iptables -w -t "$1" -C "$2" -j "$3" 2>/dev/null || $iptables -w -t "$1" -I "$2" 1 -j "$3"
}

held() {
  table=$1 chain=$2
  shift 2
  $iptables -w -t "$table" -C "$chain" "$@" 2>/dev/null || { echo "$chain lacks $*"; return 1; }
}

drop() {
  while $iptables -w -t "$1" -D "$2" -j "$3" 2>/dev/null; do :; done
  $iptables -w -t "$1" -F "$3" 2>/dev/null || return 0
  $iptables -w -t "$1" -X "$3"
}
