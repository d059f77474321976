# shellcheck shell=sh disable=SC2154 # `HostGuard` sets these variables
# SPDX-License-Identifier: Apache-2.0
# Takes the host's lock for a script that has no steps.

stop() {
  printf 'kubewright: %s\n' "$1" >&2
  exit 1
}

# hold_host HEADER: locks the host until the script ends. Its manifest, if any, must have this header.
hold_host() {
  { mkdir -p "$state" && chmod 0700 "$state"; } || stop "cannot make $state"
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  lock
  # A new host keeps no empty folder.
  trap 'rm -f "$state/lock"; rmdir "$state" 2>/dev/null' EXIT
  [ -f "$state/manifest" ] || return 0
  read -r line <"$state/manifest"
  [ "$line" = "$1" ] || mistaken "it belongs to another cluster: $line"
}

# identify ID HOST
identify() {
  printf '%s %s\n' "$1" "$2" >"$state/identity.new" || return 1
  sync -d "$state/identity.new" 2>/dev/null || sync
  mv -f "$state/identity.new" "$state/identity"
}
