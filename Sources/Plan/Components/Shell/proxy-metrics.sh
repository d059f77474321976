# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Reads the metrics of this host's kube-proxy.

# proxy_metrics PORT SECONDS: prints the metrics. Exits with 127 if the host has no HTTP client.
proxy_metrics() {
  # With `addons.componentMetrics`, kube-proxy listens at the node's address. An IPv6 address has brackets.
  at=$(sed -n 's/^metricsBindAddress: "\(.*\):[0-9]*"$/\1/p' /var/lib/kube-proxy/config.yaml 2>/dev/null) || :
  at=${at:-127.0.0.1}
  if command -v curl >/dev/null 2>&1; then
    curl -q -gfsS -m "$2" --noproxy '*' "http://$at:$1/metrics"
  elif command -v bash >/dev/null 2>&1; then
    # shellcheck disable=SC2016 # bash expands it
    timeout "$2" bash -c 'exec 3<>"/dev/tcp/$1/$0" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
      "$1" "$(echo "$at" | tr -d '[]')"
  elif command -v wget >/dev/null 2>&1; then
    http_proxy='' timeout "$2" wget -q -O - "http://$at:$1/metrics"
  else
    return 127
  fi
}
