# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Finds out whether a kernel module is loaded, built in or absent.

# module_state NAME SHOWN-BY-OR-DASH: sets $module to loaded, builtin or absent.
module_state() {
  module=absent
  if [ -e "/sys/module/$1/initstate" ]; then
    module=loaded
  elif [ -d "/sys/module/$1" ] || { [ "$2" != - ] && [ -e "$2" ]; }; then
    module=builtin
  else
    builtin_list=$(cat "/lib/modules/$(uname -r)/modules.builtin" 2>/dev/null)
    dashed=$(printf '%s' "$1" | tr _ -)
    case $builtin_list in
      *"/$1.ko"* | *"/$dashed.ko"*) module=builtin ;;
    esac
  fi
}

# modules LABEL NAME SHOWN-BY-OR-DASH...
modules() {
  while [ $# -gt 0 ]; do
    module_state "$2" "$3"
    printf 'module %s %s\n' "$1" "$module"
    shift 3
  done
}
