# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the type, mode, owner and size of files and directories.

# stat_paths LABEL PATH...
stat_paths() {
  labels='' count=$# newline='
'
  while [ "$count" -gt 0 ]; do
    if [ -e "$2" ] || [ -L "$2" ]; then
      labels="$labels $1"
      set -- "$@" "$2"
    fi
    shift 2
    count=$((count - 2))
  done
  [ $# -gt 0 ] || return 0
  found=$(stat -c '%f %s %u %g %U/%G' "$@") || return 1
  # `read` would ask the kernel for every single byte.
  for label in $labels; do
    line=${found%%"$newline"*}
    found=${found#*"$newline"}
    printf 'stat %s %s\n' "$label" "$line"
  done
}
