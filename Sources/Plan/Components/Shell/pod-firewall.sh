# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Keeps the chains of the pod firewall, and removes those that the spec has turned off. `pod_rules` prints a line for
# each rule, which starts with its chain.

has_pod_rules() { pod_rules | grep "^$1 " >/dev/null; }

# An ACCEPT would skip the mangle rules of other software.
source_rules() {
  nodes | sed 's/.*/-A KUBEWRIGHT-SOURCES -s & -j RETURN/'
  echo '-A KUBEWRIGHT-SOURCES -j DROP'
}

# fill_pod_chain PARENT CHAIN [LINES]: LINES are further input for iptables-restore.
fill_pod_chain() {
  { printf '%s\n' '*mangle' ":$2 - [0:0]" ${3:+"$3"}; pod_rules | sed -n "s/^$2 /-A &/p"; echo COMMIT; } | restore || {
    echo "cannot write $2 to the table mangle of $iptables: check that the kernel has that table" >&2
    return 1
  }
  jump mangle "$1" "$2"
}

open_pods() {
  drop mangle PREROUTING KUBEWRIGHT-PODS
  drop mangle PREROUTING KUBEWRIGHT-SOURCES
}

start_pod_firewall() {
  if has_pod_rules KUBEWRIGHT-PODS; then
    # Without the list, all nodes would be locked out.
    nodes >/dev/null
    fill_pod_chain PREROUTING KUBEWRIGHT-PODS "$(echo ':KUBEWRIGHT-SOURCES - [0:0]'; source_rules)"
  else
    open_pods
  fi
  if has_pod_rules KUBEWRIGHT-METADATA; then
    fill_pod_chain FORWARD KUBEWRIGHT-METADATA
  else
    drop mangle FORWARD KUBEWRIGHT-METADATA
  fi
}

check_pod_firewall() {
  if has_pod_rules KUBEWRIGHT-PODS; then
    held mangle PREROUTING -j KUBEWRIGHT-PODS || return 1
    [ "$($iptables -w -t mangle -S KUBEWRIGHT-SOURCES | grep '^-A')" = "$(source_rules)" ] \
      || { echo 'KUBEWRIGHT-SOURCES differs from the list of nodes'; return 1; }
  fi
  if has_pod_rules KUBEWRIGHT-METADATA; then held mangle FORWARD -j KUBEWRIGHT-METADATA || return 1; fi
  # shellcheck disable=SC2086 # words
  pod_rules | while read -r rule; do held mangle $rule || exit 1; done
}

stop_pod_firewall() {
  open_pods
  drop mangle FORWARD KUBEWRIGHT-METADATA
}
