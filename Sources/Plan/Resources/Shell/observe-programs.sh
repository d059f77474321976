# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints which programs exist.

# required_programs LABEL PATH-OR-NAME...
required_programs() {
  while [ $# -gt 0 ]; do
    found=$(command -v "$2")
    if [ -f "$found" ] && [ -x "$found" ]; then printf 'exists %s\n' "$1"; fi
    shift 2
  done
}
