# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Changes a kernel setting.

# setting FILE VALUE optional|needed
setting() {
  if [ ! -e "$1" ]; then
    [ "$3" = needed ] || return 0
    refuse "the kernel has no $1: a module is missing, or it was built without"
    return 1
  fi
  value=$(cat "$1" 2>/dev/null) || value=''
  [ "$value" = "$2" ] || printf '%s\n' "$2" >"$1"
}
