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

# leave_setting FILE PREVIOUS: the value stays until a reboot if containers of other software need it.
leave_setting() {
  case ${spared-} in *" $1 "*) return 0 ;; esac
  setting "$1" "$2" optional
}
