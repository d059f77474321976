# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Asks running units whether their settings are still in force.

# units_held LABEL NAME COMMAND...: prints which settings of running units the commands miss.
units_held() {
  while [ $# -gt 0 ]; do
    if [ -x "$3" ] && [ "$(systemctl is-active "$2" 2>/dev/null)" = active ]; then
      if lost=$("$3" check 2>&1 </dev/null); then
        lost=held
      else
        lost=$(printf '%s' "${lost:-the check failed without a message}" | tr '\n' ' ')
      fi
      printf 'value %s %s\n' "$1" "$lost"
    fi
    shift 3
  done
}
