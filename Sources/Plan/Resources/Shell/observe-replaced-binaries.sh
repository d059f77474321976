# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Reports binaries that somebody else has replaced.

# replaced LABEL PATH SEAL...: reports files that Kubewright did not install.
replaced() {
  while [ $# -gt 0 ]; do
    if [ -f "$2" ] && [ -f "$3" ]; then
      read -r sealed details <"$3"
      # As in `binaries`, the seal saves reading a file that has not changed.
      if [ "$(stat -c '%s %i %y %z' "$2")" != "${details:-none}" ]; then
        sum=$(sha256 <"$2") || return 1
        [ "${sum%% *}" = "$sealed" ] || printf 'replaced %s yes\n' "$1"
      fi
    fi
    shift 3
  done
}
