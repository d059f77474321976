# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Lets the host forward packets, and restores the policy later. The record is in /run, because a
# reboot resets the kernel's tables too.

was_dropped=/run/kubewright-forward-was-dropped

start_policy() {
  policy=$($iptables -w -S FORWARD) || return 1
  case $policy in
    '-P FORWARD DROP'*)
      : >"$was_dropped"
      $iptables -w -P FORWARD ACCEPT
      ;;
  esac
}

stop_policy() {
  [ -e "$was_dropped" ] || return 0
  $iptables -w -P FORWARD DROP
  rm -f "$was_dropped"
}
