# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Runs a step at boot, where people read the output in the journal.

# again ID FUNCTION: for a journal that people read.
again() {
  "$2" >"$state/tmp/log" 2>&1
  status=$?
  set +C +f
  umask 077
  [ "$status" -ne 0 ] || return 0
  failed=$((failed + 1))
  printf 'cannot bring back %s: %s\n' "$1" "$(tail -n 5 "$state/tmp/log")"
}
