# shellcheck shell=sh disable=SC2154 # VirtualIP sets these variables
# SPDX-License-Identifier: Apache-2.0
# Tells keepalived whether this host's API server is ready.

# ask PATH [OPTION...]: sets $code to the HTTP status.
ask() {
  path=$1
  shift
  code=$(curl -q -s -m 4 --noproxy '*' --cacert "$pki/ca.crt" "$@" -o /dev/null -w '%{http_code}' "$server$path")
}

# Before Kubernetes 1.32, only clients with credentials get the answer.
set -- --cert "$pki/apiserver-kubelet-client.crt" --key "$pki/apiserver-kubelet-client.key"
ask /readyz "$@"
# 58: this curl cannot load the key, as on CentOS 7. Then 401 shows at least that the server runs.
if [ $? = 58 ]; then
  ask /readyz
  [ "$code" != 401 ] || exit 0
fi
# /readyz came with Kubernetes 1.16.
case $code in 403 | 404) ask /healthz "$@" ;; esac
[ "$code" = 200 ]
