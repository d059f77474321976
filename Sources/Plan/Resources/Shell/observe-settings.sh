# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the values of kernel settings.

# settings LABEL PATH...
settings() {
  labels='' count=$#
  while [ "$count" -gt 0 ]; do
    labels="$labels$1 "
    set -- "$@" "$2"
    shift 2
    count=$((count - 2))
  done
  # `read` asks for single bytes, but the kernel returns a number only to the first request.
  grep -Hs '' "$@" | while IFS=: read -r path value; do
    # Those that are missing have no line.
    while [ "$1" != "$path" ]; do
      labels=${labels#* }
      shift
    done
    printf 'value %s %s\n' "${labels%% *}" "$value"
  done
}
