# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Restarts kube-proxy if its first sync has failed, for example because another program rewrote
# iptables meanwhile. kube-proxy logs a retry, but waits for the next change of a Service instead.

# check_first_sync: fails if kube-proxy has finished a sync, but none has succeeded. A kube-proxy
# that waits for the API server or is still writing its rules passes.
check_first_sync() {
  case $iptables in ip6tables) label='{ip_family="IPv6"}' ;; *) label='{ip_family="IPv4"}' ;; esac
  syncs=$(proxy_metrics 10249 2 2>/dev/null | sed -n "s/^kubeproxy_sync_proxy_rules_\([a-z_]*\)$label [1-9].*/\1/p")
  case $syncs in
    *last_timestamp_seconds*) ;;
    *duration_seconds_count*)
      echo "kube-proxy failed to write its rules: see journalctl -u kube-proxy"
      return 1
      ;;
  esac
}

start_first_sync() {
  check_first_sync >/dev/null || systemctl --no-block try-restart kube-proxy.service || :
}
