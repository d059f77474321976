#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kubewright-router-input watch|guard|stop API_PORT IPTABLES...: leaves pods' packets for this host to the host's
# firewall, after kube-router has applied the policies.
#
# kube-router rejects the packets that a policy forbids, marks the others, and accepts marked packets twice: in the only
# rule of KUBE-NWPLCY-TAIL, and after that chain. `watch` replaces the first with a rule that removes the mark from
# packets for this host. kube-router writes that chain again at each start, as soon as it reaches the API.
#
# Until the next replacement, packets skip the firewall, and still have the mark in the table security, which follows the
# table filter. `guard` also drops them there, except those for the API. `stop` removes these rules.

verb=$1 api_port=$2
shift 2

tail_rule() {
  "$iptables" -w "$@" -m addrtype --dst-type LOCAL -j MARK --set-xmark 0x0/0x20000 2>/dev/null
}

marked='-m mark --mark 0x20000/0x20000 -m addrtype --dst-type LOCAL -j DROP'

# shellcheck disable=SC2086 # words
guard() {
  "$iptables" -w -t security -C INPUT "$@" $marked 2>/dev/null || "$iptables" -w -t security -I INPUT "$@" $marked
}

# The rules may name a previous port of the API.
# shellcheck disable=SC2086 # words
remove_guards() {
  "$iptables" -w -t security -S INPUT 2>/dev/null | grep -F -e "$marked" \
    | while read -r _ rule; do "$iptables" -w -t security -D $rule; done
}

if [ "$verb" = stop ]; then
  for iptables; do remove_guards; done
  exit 0
fi

while :; do
  for iptables; do
    tail_rule -C KUBE-NWPLCY-TAIL || tail_rule -R KUBE-NWPLCY-TAIL 1
    [ "$verb" != guard ] || { guard -p tcp ! --dport "$api_port" && guard ! -p tcp; }
  done
  sleep 5
done
