# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Waits until a new API server has created its roles. The controller manager would exit without them.

# await_permissions SERVER CA CERTIFICATE KEY: waits for five seconds at most, and not at all if it cannot ask.
await_permissions() {
  tries=50
  while [ "$tries" -gt 0 ]; do
    code=$(curl -q -s -m 2 --noproxy '*' --cacert "$2" --cert "$3" --key "$4" -o /dev/null -w '%{http_code}' \
      "$1/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication" 2>/dev/null)
    [ "$code" = 403 ] && sleep 0.1 2>/dev/null || return 0
    tries=$((tries - 1))
  done
}
