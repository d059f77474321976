# shellcheck shell=sh disable=SC2154,SC2034 # other files set and read these variables
# SPDX-License-Identifier: Apache-2.0
# Asks the cluster whose token this is. `JoinProbe.user` sets the variables.

main() {
  echo 'kubewright-join 1'
  # The arguments of an external printf would show the token.
  [ "$(command -v printf)" = printf ] || return
  if directory=$(mktemp -d /run/kubewright.XXXXXX || mktemp -d); then
    trap 'rm -rf "$directory"' EXIT
    authority=$directory/ca.crt
    printf '%s\n' "$pem" >"$authority"
    api whoami "$nowhere"
  fi
  echo end
}
{ main 2>/dev/null; exit; } </dev/null
