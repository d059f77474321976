# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Restarts kube-proxy if its first sync has failed, for example because another program rewrote
# iptables meanwhile. kube-proxy logs a retry, but waits for the next change of a Service instead.

# retry_first_sync FAMILY...: restarts a kube-proxy that has finished a sync, but never with success.
# The minimum age limits the restarts if the failure is permanent.
retry_first_sync() {
  proxy_metrics 10249 2 2>/dev/null | awk -v now="$(date +%s)" -v families="$*" '
    function metric(name, family) { return value["kubeproxy_sync_proxy_rules_" name "{ip_family=\"" family "\"}"] }
    { value[$1] = $2 + 0 }
    END {
      # The start time follows the metrics of syncs, so an answer without it was cut off.
      started = value["process_start_time_seconds"]
      if (!started || now - started < 30) exit 1
      for (i = split(families, list, " "); i > 0; i--)
        if (metric("duration_seconds_count", list[i]) && !metric("last_timestamp_seconds", list[i])) exit 0
      exit 1
    }' || return 0
  echo "restarting kube-proxy, because it has failed to write its rules"
  systemctl --no-block try-restart kube-proxy.service || :
}
