# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Looks for users and groups.

has_user() { id -u "$1" >/dev/null 2>&1; }

has_group() {
  while IFS=: read -r group _; do
    [ "$group" != "$1" ] || return 0
  done </etc/group
  return 1
}

users() {
  while [ $# -gt 0 ]; do
    if found=$(id -u "$2" 2>/dev/null); then
      printf 'exists %s\n' "$1"
      printf 'value %s %s\n' "$1" "$found"
    fi
    shift 2
  done
}
