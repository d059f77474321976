# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the targets of symbolic links.

link_targets() {
  while [ $# -gt 0 ]; do
    [ ! -L "$2" ] || printf 'target %s %s\n' "$1" "$(readlink -n "$2" | hex)"
    shift 2
  done
}
