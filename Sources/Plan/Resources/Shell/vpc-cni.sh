# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes what the Amazon VPC CNI plugin leaves on a host.

# remove_vpc_cni: removes what aws-node and its plugin created.
remove_vpc_cni() {
  if command -v ip >/dev/null 2>&1; then
    remove_cni_rules -4 && remove_cni_rules -6 || return 1
    for name in $(cni_interfaces); do
      ip link delete "$name" || ! ip link show "$name" >/dev/null 2>&1 || return 1
    done
  fi
  drop_rules '*--comment "AWS, CONNMARK" -j CONNMARK *' '*--comment "AWS, primary ENI" *-j CONNMARK *' \
    '*--comment "Block Node Local Pod access via IPv'[46]'" -j REJECT*' || return 1
  remove_tables aws-cni || return 1
  file=/etc/cni/net.d/10-aws.conflist
  case $(cat "$file" 2>/dev/null) in
    *'"aws-cni"'*) rm -f "$file" || return 1 ;;
  esac
  for name in aws-cni egress-cni egress-v4-cni egress-v6-cni aws-cni-support.sh; do
    rm -f "/opt/cni/bin/$name" || return 1
  done
  rm -rf /run/aws-node /run/cni/v4pd /run/cni/v6pd /var/lib/cni/networks/aws-cni \
    /var/lib/cni/results/aws-cni-* /var/lib/cni/cache/results/aws-cni-*
}

# is_cni_name INTERFACE: recognizes the host's end of a pod's veth pair, and the VLAN of a pod that
# has its own network interface.
is_cni_name() {
  case $1 in
    vlan.eth.[0-9]*) return 0 ;;
    eni???????????) ;;
    *) return 1 ;;
  esac
  case ${1#eni} in
    *[!0-9a-f]*) return 1 ;;
  esac
}

# cni_interfaces: prints the interfaces of pods. ip shows their peer after an @.
cni_interfaces() {
  ip -o link show 2>/dev/null | while read -r _ name _; do
    case $name in
      *@*) ! is_cni_name "${name%%@*}" || printf '%s\n' "${name%%@*}" ;;
    esac
  done
}

# remove_cni_rules -4|-6: removes pods' rules last, because they show which tables are the plugin's.
remove_cni_rules() {
  ip "$1" rule show 2>/dev/null | sort -rn >"$state/tmp/rules" || return 1
  tables=' '
  while read -r pref from source rest; do
    case "$pref $from" in
      '1536: from') ! is_way_out "$source" "$rest" || tables="$tables${rest##*lookup } " ;;
    esac
  done <"$state/tmp/rules"
  for table in $tables; do remove_gateway "$1" "$table" || return 1; done
  while read -r pref from source rest; do
    is_cni_rule "$pref" "$source" "$rest" || continue
    case $rest in
      # ip marks missing interfaces with a word that it does not accept itself.
      *' [detached] '*) rest="${rest%% '[detached]'*} ${rest#*'[detached] '}" ;;
    esac
    # shellcheck disable=SC2086 # words of ip
    ip "$1" rule del pref "${pref%:}" "$from" "$source" $rest || return 1
  done <"$state/tmp/rules"
}

# is_way_out SOURCE REST: recognizes rules from one address to a table without a name. Older
# releases have a rule for each network.
is_way_out() {
  case $1 in
    all | */*) return 1 ;;
  esac
  case $2 in
    'lookup '*[!0-9]* | *' lookup '*[!0-9]*) return 1 ;;
    'lookup '[0-9]* | 'to '*' lookup '[0-9]*) return 0 ;;
  esac
  return 1
}

# is_cni_rule PRIORITY: SOURCE REST
is_cni_rule() {
  case "$1 $2 $3" in
    '512: all to '*/*) return 1 ;;
    # To a pod, or to a network behind the first interface.
    '512: all to '*' lookup main' | '1535: all to '*' lookup main') return 0 ;;
    # Responses to the first interface. The mark is equal to its mask.
    '1024: all fwmark '*/*' lookup main')
      mark=${3#fwmark } mark=${mark%% *}
      [ "${mark%/*}" = "${mark#*/}" ]
      ;;
    '10: all iif '*' lookup '[0-9]*)
      name=${3#iif }
      is_cni_name "${name%% *}"
      ;;
    # From a pod, or from an interface's own address.
    '1536: '* | '32765: '*)
      is_way_out "$2" "$3" || return 1
      case $tables in
        *" ${3##*lookup } "*) return 0 ;;
      esac
      return 1
      ;;
    *) return 1 ;;
  esac
}

# remove_gateway -4|-6 TABLE: removes the default route; other routes of the table stay.
remove_gateway() {
  ip "$1" route show table "$2" 2>/dev/null >"$state/tmp/routes"
  while read -r default via gateway dev _; do
    [ "$default $via $dev" = 'default via dev' ] || continue
    ip "$1" route del "$gateway" table "$2" 2>/dev/null
    ip "$1" route del default via "$gateway" table "$2" || return 1
  done <"$state/tmp/routes"
}
