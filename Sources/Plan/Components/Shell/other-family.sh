# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Closes ports in the IP family that the cluster does not use. Many programs listen in both, as does
# Cilium's tunnel. The functions run in subshells, because they change the variable iptables.

# A kernel without IPv6 has no such table.
needs_other_family() { [ -n "$(other_rules)" ] && $other_iptables -w -S INPUT >/dev/null 2>&1; }

start_other_family() (
  needs_other_family || { stop_other_family; exit; }
  iptables=$other_iptables
  {
    printf '%s\n' '*filter' ':KUBEWRIGHT-CLOSED - [0:0]'
    other_rules | sed 's/^/-A KUBEWRIGHT-CLOSED /'
    echo COMMIT
  } | restore
  jump filter INPUT KUBEWRIGHT-CLOSED
)

check_other_family() (
  needs_other_family || exit 0
  iptables=$other_iptables
  held filter INPUT -j KUBEWRIGHT-CLOSED || exit 1
  # shellcheck disable=SC2086 # words
  other_rules | while read -r rule; do held filter KUBEWRIGHT-CLOSED $rule || exit 1; done
)

stop_other_family() (
  # shellcheck disable=SC2034 # read in filter-rules.sh
  iptables=$other_iptables
  drop filter INPUT KUBEWRIGHT-CLOSED
)
