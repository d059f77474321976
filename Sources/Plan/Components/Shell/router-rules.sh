# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Keeps our chains behind kube-router's, and our guards against pods ahead of them.

# Replaces the function above: our chains accept packets that a policy may forbid.
jump() {
  ! $iptables -w -t "$1" -C "$2" -j "$3" 2>/dev/null || return 0
  # The first line is the chain's policy, so a line's number is the place behind its rule.
  place=$($iptables -w -t "$1" -S "$2" | sed -n '/ -j KUBE-ROUTER-/=' | tail -n 1)
  $iptables -w -t "$1" -I "$2" "${place:-1}" -j "$3"
}

guard() {
  {
    printf '%s\n' '*mangle' ':KUBEWRIGHT-GUARD-INPUT - [0:0]' ':KUBEWRIGHT-GUARD-FORWARD - [0:0]'
    guards | sed 's/^/-A /'
    echo COMMIT
  } | restore
  for hook in INPUT FORWARD; do jump mangle $hook KUBEWRIGHT-GUARD-$hook; done
}

# A run removes kube-router and the guards before it changes this script.
has_router() { [ "$(systemctl is-enabled kube-router.service 2>/dev/null)" = enabled ]; }

# router_leads: a running kube-router sees packets before our chains do, and has finished a sync.
router_leads() {
  [ "$(systemctl is-active kube-router.service 2>/dev/null)" = active ] || return 0
  for hook in INPUT FORWARD; do
    $iptables -w -S $hook | grep -E ' -j KUBE(-ROUTER|WRIGHT)-' | head -n 1 | grep -q KUBE-ROUTER- || return 1
  done
  $iptables -w -S KUBE-ROUTER-FORWARD | grep -q '^-A'
}

start_router() {
  has_router || return 0
  guard
  router_leads || systemctl --no-block try-restart kube-router.service || :
}

check_router() {
  has_router || return 0
  for hook in INPUT FORWARD; do held mangle $hook -j KUBEWRIGHT-GUARD-$hook || return 1; done
  # shellcheck disable=SC2086 # words
  guards | while read -r rule; do held mangle $rule || exit 1; done || return 1
  router_leads || { echo "kube-router's rules for NetworkPolicy are not in force"; return 1; }
}

stop_router() {
  for hook in INPUT FORWARD; do drop mangle $hook KUBEWRIGHT-GUARD-$hook; done
}
