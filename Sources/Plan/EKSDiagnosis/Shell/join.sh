# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Finds out why this host does not join its cluster. `JoinProbe.script` sets the variables.

main() {
  echo 'kubewright-join 1'
  # The arguments of an external printf would show the token.
  [ "$(command -v printf)" = printf ] || return
  nameservers
  resolve
  authority
  if command -v curl >/dev/null 2>&1; then
    echo 'curl yes'
    connect
    credential
    if [ -n "$credential_service" ]; then
      credential_service
    elif [ -z "$token" ]; then
      metadata
    fi
    [ -z "$token" ] || identity
    if [ -n "$token" ] && [ "$trusted" = yes ]; then
      api node "/api/v1/nodes/$node"
      api whoami "$nowhere"
    fi
  fi
  service kubelet "$kubelet"
  service runtime "$runtime"
  network_configuration
  echo end
}
{ main 2>/dev/null; exit; } </dev/null
