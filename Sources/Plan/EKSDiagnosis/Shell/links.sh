# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Checks the links that need no files on the host: name, port, certificate and clock.
# `JoinProbe.links` sets the variables.

main() {
  echo 'kubewright-join 1'
  if command -v curl >/dev/null 2>&1 && folder=$(mktemp -d /run/kubewright.XXXXXX || mktemp -d); then
    trap 'rm -rf "$folder"' EXIT
    authority=$folder/ca.crt
    printf '%s\n' "$pem" >"$authority"
    echo 'curl yes'
    nameservers
    authority
    connect
    [ -z "$credential_service" ] || credential_service
  fi
  echo end
}
{ main 2>/dev/null; exit; } </dev/null
