# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Keeps a chain that accepts packets from the addresses of nodes.

# tunnel_peers: prints the addresses to which flannel or Calico send. They include nodes that have
# joined since the host got its list.
tunnel_peers() {
  case $iptables in
    ip6tables) devices='flannel-v6.1 vxlan-v6.calico' ;;
    *) devices='flannel.1 vxlan.calico' ;;
  esac
  for device in $devices; do bridge fdb show dev "$device" 2>/dev/null || :; done \
    | sed -n 's/.* dst \([0-9a-f.:]*\) .*permanent.*/\1/p'
}

start_nodes() {
  # Without the list, all nodes would be locked out.
  nodes >/dev/null
  {
    printf '%s\n' '*filter' ':KUBEWRIGHT-NODES - [0:0]'
    nodes | sed 's/.*/-A KUBEWRIGHT-NODES -s & -j ACCEPT/'
    tunnel_peers | sed 's/.*/-A KUBEWRIGHT-NODES -s & -p udp -j ACCEPT/'
    echo COMMIT
  } | restore
}

# iptables reads the whole chain for each question, so we ask only once.
check_nodes() {
  found=$($iptables -w -S KUBEWRIGHT-NODES 2>/dev/null | sed -n 's/.* -s \([^ ]*\) -j ACCEPT$/\1/p')
  [ "$found" = "$(nodes)" ] || { echo 'KUBEWRIGHT-NODES differs from the list of nodes'; return 1; }
}

stop_nodes() {
  drop filter INPUT KUBEWRIGHT-NODES
}
