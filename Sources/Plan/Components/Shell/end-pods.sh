# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Ends all pods of a node whose kubelet has stopped.

# processes_in OPTION PATTERNS: prints the processes of the cgroups of pods that grep selects.
processes_in() {
  find /sys/fs/cgroup/ -path '*/kubepods*' -name cgroup.procs | grep "$1" "$2" | while read -r file; do cat "$file"; done | sort -u
} 2>/dev/null

# pod_processes: another Kubernetes on this host has cgroups named kubepods too.
pod_processes() {
  uids=$(pod_uids)
  [ -z "$uids" ] || processes_in -F "$uids"
}

# end_pods: succeeds only if no pod runs any more, and their data is written. Pods get 20 seconds to end.
end_pods() {
  case $(systemctl is-active kubelet.service) in active | activating | deactivating) return 1 ;; esac
  # With this setting, pods have no cgroup by which to find them.
  ! grep -Eqsi 'cgroups-?per-?qos(: |=)false' /var/lib/kubelet/config.yaml /etc/systemd/system/kubelet.service || return 1
  seconds=0
  while processes=$(pod_processes) && [ -n "$processes" ]; do
    # shellcheck disable=SC2086 # a list of numbers
    case $seconds in
      0) kill -TERM $processes ;;
      2[0-4]) kill -KILL $processes ;;
      25) return 1 ;;
    esac 2>/dev/null
    sleep 1
    seconds=$((seconds + 1))
  done
  # These may be pods whose directories are lost. A cluster in a container has its kubepods further down.
  [ -z "$(processes_in -E '^/sys/fs/cgroup/([a-z_,]+/)?kubepods')" ] || return 1
  sync
}
