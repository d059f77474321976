#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kubewright-router-input IPTABLES...: leaves pods' packets for this host to the host's firewall, after kube-router has
# applied the policies.
#
# kube-router rejects the packets that a policy forbids, marks the others, and accepts marked packets twice: in the only
# rule of KUBE-NWPLCY-TAIL, and after that chain. This script replaces the first with a rule that removes the mark from
# packets for this host. kube-router writes that chain again at each start, as soon as it reaches the API.

tail_rule() {
  "$iptables" -w "$@" -m addrtype --dst-type LOCAL -j MARK --set-xmark 0x0/0x20000 2>/dev/null
}

while :; do
  for iptables; do
    tail_rule -C KUBE-NWPLCY-TAIL || tail_rule -R KUBE-NWPLCY-TAIL 1
  done
  sleep 5
done
