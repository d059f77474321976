# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Makes room for restored data of etcd.

# set_aside STAMP: stops everything that uses etcd, and moves etcd's data out of the way. Pods run on.
set_aside() {
  for unit in kubelet kube-proxy kube-scheduler kube-controller-manager kube-apiserver etcd; do
    systemctl cat "$unit.service" >/dev/null 2>&1 || continue
    systemctl stop "$unit.service" || return 1
    # After a reboot, it would begin without data.
    [ "$unit" != etcd ] || systemctl disable etcd.service 2>/dev/null || :
  done
  [ -d /var/lib/etcd ] || return 0
  former=/var/lib/etcd/member
  # An interrupted run has moved the data already.
  [ -d "$former" ] || [ ! -s /var/lib/etcd/aside ] || former=$(cat /var/lib/etcd/aside)
  [ -d "$former" ] || return 0
  mv "$former" "/var/lib/etcd/replaced-$1" && echo "/var/lib/etcd/replaced-$1" >/var/lib/etcd/aside
}
