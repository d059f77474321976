# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Adapts to the iptables of a switch, and keeps the jumps in $jumps, each PARENT:CHAIN, before the rules of EOS.

# iptables has no lock to wait for before 1.4.20, and rejects the option.
waiting=-w
iptables --help 2>&1 | grep -q -e --wait || waiting=''

iptables() { on_switch iptables "$@"; }
ip6tables() { on_switch ip6tables "$@"; }

# on_switch PROGRAM ARGUMENT...: on a 64-bit kernel, -C of a 32-bit iptables-nft finds no rule with the match
# conntrack, so the list of rules decides.
on_switch() (
  program=$1
  shift
  [ "$1" != -w ] || shift
  command "$program" $waiting "$@" && exit
  status=$?
  case " $* " in *' -C '*' conntrack '*) ;; *) exit "$status" ;; esac
  rule=" $*"
  rule=${rule#* -C }
  table=filter
  [ "$1" != -t ] || table=$2
  command "$program" $waiting -t "$table" -S "${rule%% *}" | sed 's/ -m [tu][cd]p / /' | grep -qxF -e "-A $rule"
)

# with_retries FUNCTION...: EOS may rewrite its filter between two commands, and the second one then finds no chain.
# So after a failure, all functions run again.
with_retries() {
  for _ in 1 2 3; do
    # In a condition, the subshell would ignore set -e.
    set +e
    (set -e; for step; do "$step"; done)
    result=$?
    set -e
    [ "$result" != 0 ] || break
  done
  return "$result"
}

# is_first PARENT CHAIN: whether only rules of Kubernetes and Docker come before the jump.
is_first() {
  $iptables -w -S "$1" | grep -v -e '^-P ' -e ' -j ACCEPT$' -e ' -j KUBE-' -e ' -j DOCKER' -e ' -j CNI-' -e ' -j FLANNEL-' \
    | { read -r rule && [ "$rule" = "-A $1 -j $2" ]; }
}

start_order() {
  for pair in $jumps; do
    ! is_first "${pair%:*}" "${pair#*:}" || continue
    printf '%s\n' '*filter' "-D ${pair%:*} -j ${pair#*:}" "-I ${pair%:*} 1 -j ${pair#*:}" COMMIT | restore
  done
}

check_order() {
  for pair in $jumps; do
    is_first "${pair%:*}" "${pair#*:}" || { echo "${pair%:*} has other rules before ${pair#*:}"; return 1; }
  done
}

stop_order() { :; }
