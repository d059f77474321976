# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the metrics of kube-proxy that tell whether it has written its rules.

# metrics PORT: prints the answer of this host's port, with the first tool that the host has.
metrics() {
  # With `addons.componentMetrics`, it listens at the node's address. One of IPv6 has brackets.
  at=$(sed -n 's/^metricsBindAddress: "\(.*\):[0-9]*"$/\1/p' /var/lib/kube-proxy/config.yaml 2>/dev/null)
  at=${at:-127.0.0.1}
  if command -v curl >/dev/null 2>&1; then
    curl -q -gfsS -m 20 --noproxy '*' "http://$at:$1/metrics"
  elif command -v bash >/dev/null 2>&1; then
    # shellcheck disable=SC2016 # bash expands it
    bash -c 'exec 3<>"/dev/tcp/$1/$0" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
      "$1" "$(echo "$at" | tr -d '[]')"
  elif command -v wget >/dev/null 2>&1; then
    http_proxy='' wget -q -O - "http://$at:$1/metrics"
  else
    return 127
  fi
}

# proxy_sync PORT: prints `unknown` if nothing can be asked, or `answered` and the metrics.
proxy_sync() {
  unit=$(systemctl show -p SubState -p MainPID kube-proxy.service 2>/dev/null | sort | tr '\n' ' ')
  # Only a fake systemd reports a service without a process as running.
  [ "$unit" != 'MainPID=0 SubState=running ' ] || { echo unknown; return; }
  answer=$(metrics "$1")
  case $? in
    0) echo answered ;;
    127) echo unknown ;;
  esac
  printf '%s\n' "$answer" |
    grep -E '^kubeproxy_sync_proxy_rules_(last_timestamp_seconds|latency_microseconds_count)'
}
