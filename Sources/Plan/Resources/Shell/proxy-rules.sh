# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Removes the rules of kube-proxy's previous mode. kube-proxy does that itself only for nftables, and
# only after its start, when `nft` may be gone.

# end_other_mode MODE UNIT: if there are rules of another mode, stops the unit and removes all. The
# unit must start right afterwards, because no service can be reached until then.
end_other_mode() {
  has_other_mode "$1" || return 0
  read_units "$2" && systemctl stop "$2" || return 1
  clean_proxy
  has_other_mode "$1" || return 0
  # Services with some old rules are better than none.
  systemctl start "$2"
  refuse "kube-proxy --cleanup left rules of another mode than $1: reboot the host"
}

# clean_proxy: kube-proxy removes the rules of all its modes. Some releases of 1.14 do that, but never
# exit.
clean_proxy() {
  set --
  ! command -v timeout >/dev/null 2>&1 || set -- timeout -s KILL 60
  "$@" kube-proxy --cleanup
  for tool in iptables ip6tables; do
    remove_unused_chain "$tool" nat KUBE-MARK-MASQ
    for table in mangle nat filter; do remove_unused_chain "$tool" "$table" KUBE-PROXY-CANARY; done
  done 2>/dev/null
}

# remove_unused_chain TOOL TABLE CHAIN: for the chains that kube-proxy leaves. The rules of old kubelets
# and of pod networks may jump to them.
remove_unused_chain() {
  "$1" -w -t "$2" -n -L "$3" | grep -qF '(0 references)' || return 0
  "$1" -w -t "$2" -F "$3" && "$1" -w -t "$2" -X "$3"
}

# end_proxy: removes the rules of a kube-proxy that has stopped for good. They would keep sending
# connections to the pods that services had at that time.
end_proxy() {
  has_other_mode none || return 0
  end_localnet
  clean_proxy
  # shellcheck disable=SC2034 # read in steps.sh
  if has_other_mode none || grep -Eq '^(TCP|UDP|SCTP|FWM)' /proc/net/ip_vs 2>/dev/null; then
    note='some rules of kube-proxy stay until the host reboots'
  fi
}

# close_localnet: kube-proxy lets other machines route to 127.0.0.0/8, and only its own rules keep
# them out. The setting stays if the host sets it at boot.
close_localnet() {
  file=/proc/sys/net/ipv4/conf/all/route_localnet
  [ "$(cat "$file" 2>/dev/null)" = 1 ] || return 0
  if cat /etc/sysctl.conf /etc/sysctl.d/*.conf /run/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf 2>/dev/null |
    grep -Eq '^[[:space:]-]*net.ipv4.conf.all.route_localnet[[:space:]]*=[[:space:]]*1'; then
    return 0
  fi
  echo 0 >"$file"
}

# end_localnet: only the mode iptables needs the setting. If its new configuration needs it too,
# kube-proxy sets it again when it starts.
end_localnet() { ! has_iptables_mode || close_localnet; }

# has_other_mode MODE: looks for what only one of the other modes makes.
has_other_mode() {
  if [ "$1" != ipvs ] && ip link show kube-ipvs0 >/dev/null 2>&1; then return 0; fi
  if [ "$1" != nftables ] && nft list tables 2>/dev/null | grep -q ' kube-proxy$'; then return 0; fi
  [ "$1" != iptables ] && has_iptables_mode
}

has_iptables_mode() {
  for tool in iptables ip6tables; do
    "$tool" -w -t nat -n -L KUBE-NODEPORTS >/dev/null 2>&1
    case $? in
      0) return 0 ;;
      # iptables lacks -w before 1.4.20.
      2) ! "$tool" -t nat -n -L KUBE-NODEPORTS >/dev/null 2>&1 || return 0 ;;
    esac
  done
  return 1
}
