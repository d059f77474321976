# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Lets the host forward the packets of pods. `forward_rules` prints a line for each rule, which starts with its chain.
# Without rules, the policy becomes ACCEPT. Its record is in /run, because a reboot resets the kernel's tables too.

was_dropped=/run/kubewright-forward-was-dropped

has_forward_jump() { $iptables -w -C FORWARD -j KUBEWRIGHT-FORWARD 2>/dev/null; }
drops_by_policy() { $iptables -w -S FORWARD | grep '^-P FORWARD DROP' >/dev/null; }

# A host that forwards everything needs no rule that accepts.
needs_forward_chain() {
  [ -n "$(forward_rules)" ] || return 1
  [ -e "$was_dropped" ] || drops_by_policy || has_forward_jump || forward_rules | grep ' -j DROP$' >/dev/null
}

# The chain takes the place of the policy, so that it overrides no rule of the user or of the pod network. Calico keeps
# two rules last, which block nothing.
is_forward_jump_last() {
  [ "$($iptables -w -S FORWARD | grep -Ev 'cali:.* -j (ACCEPT|MARK)' | tail -n 1)" = '-A FORWARD -j KUBEWRIGHT-FORWARD' ]
}

restore_policy() {
  [ -e "$was_dropped" ] || return 0
  $iptables -w -P FORWARD DROP
  rm -f "$was_dropped"
}

start_forwarding() {
  if [ -z "$(forward_rules)" ]; then
    if drops_by_policy; then
      : >"$was_dropped"
      $iptables -w -P FORWARD ACCEPT
    fi
    drop filter FORWARD KUBEWRIGHT-FORWARD
  elif needs_forward_chain; then
    removal='' addition=''
    if ! is_forward_jump_last; then
      ! has_forward_jump || removal='-D FORWARD -j KUBEWRIGHT-FORWARD'
      addition='-A FORWARD -j KUBEWRIGHT-FORWARD'
    fi
    {
      printf '%s\n' '*filter' ':KUBEWRIGHT-FORWARD - [0:0]'
      forward_rules | sed 's/^/-A /'
      printf '%s\n' ${removal:+"$removal"} ${addition:+"$addition"} COMMIT
    } | restore
    restore_policy
  fi
}

check_forwarding() {
  needs_forward_chain || return 0
  is_forward_jump_last || { echo 'FORWARD does not end with -j KUBEWRIGHT-FORWARD'; return 1; }
  # shellcheck disable=SC2086 # words
  forward_rules | while read -r rule; do held filter $rule || exit 1; done
}

stop_forwarding() {
  drop filter FORWARD KUBEWRIGHT-FORWARD
  restore_policy
}
