# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the digests of binaries. A seal saves reading those that have not changed.

# binaries LABEL PATH SEAL...
binaries() {
  break='
'
  # One call for all. It also looks for the labels, which are no files.
  stats=$break$(stat -c '%n %s %i %y %z' "$@" 2>/dev/null)$break
  while [ $# -gt 0 ]; do
    if [ -f "$2" ] && [ ! -L "$2" ]; then
      sum='' sealed=''
      if [ -f "$3" ]; then read -r sum sealed <"$3"; fi
      case $stats in
        *"$break$2 ${sealed:-none}$break"*) ;;
        *) sum=$(sha256 <"$2") || return 1 ;;
      esac
      printf 'sha256 %s %s\n' "$1" "${sum%% *}"
    fi
    shift 3
  done
}
