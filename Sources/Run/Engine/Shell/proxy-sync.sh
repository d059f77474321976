# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the metrics of kube-proxy that tell whether it has written its rules.

# proxy_sync PORT: prints `unknown` if nothing can be asked, or `answered` and the metrics.
proxy_sync() {
  unit=$(systemctl show -p SubState -p MainPID kube-proxy.service 2>/dev/null | sort | tr '\n' ' ')
  # Only a fake systemd reports a service without a process as running.
  [ "$unit" != 'MainPID=0 SubState=running ' ] || { echo unknown; return; }
  answer=$(proxy_metrics "$1" 20)
  case $? in
    0) echo answered ;;
    127) echo unknown ;;
  esac
  printf '%s\n' "$answer" |
    grep -E '^kubeproxy_sync_proxy_rules_(last_|duration_seconds_count|latency_microseconds_count|[a-z_]*failures_total)'
  echo "now $(date +%s)"
}
