# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the digests of files, and the contents of small files that differ.

# digest_paths LABEL DIGEST-OR-DASH PATH...: prints contents that differ from DIGEST.
digest_paths() {
  labels='' count=$# newline='
'
  while [ "$count" -gt 0 ]; do
    if [ -f "$3" ] && [ ! -L "$3" ]; then
      labels="$labels $1=$2"
      set -- "$@" "$3"
    fi
    shift 3
    count=$((count - 3))
  done
  [ $# -gt 0 ] || return 0
  found=$(sha256 "$@") || return 1
  # `read` would ask the kernel for every single byte.
  for label in $labels; do
    show_digest "$label" "${found%% *}" "$1"
    found=${found#*"$newline"}
    shift
  done
}

digest_odd_paths() {
  while [ $# -gt 0 ]; do
    if [ -f "$3" ] && [ ! -L "$3" ]; then
      sum=$(sha256 <"$3") || return 1
      show_digest "$1=$2" "${sum%% *}" "$3"
    fi
    shift 3
  done
}

# show_digest LABEL=WANTED SUM PATH
show_digest() {
  printf 'sha256 %s %s\n' "${1%%=*}" "$2"
  case ${1#*=} in
    - | "$2") return 0 ;;
  esac
  [ "$(wc -c <"$3")" -lt 65536 ] || return 0
  printf 'content %s %s\n' "${1%%=*}" "$(hex <"$3")"
}
