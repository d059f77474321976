# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints the host's packet filters: iptables rules, firewalld, and nftables chains.
# Skips tables that cannot affect a cluster (arp, bridge), and those of iptables, firewalld and
# kube-proxy, which can have tens of thousands of lines.

filters() {
  input_rules rule iptables
  input_rules rule6 ip6tables
  if command -v firewall-cmd >/dev/null 2>&1; then
    ask_systemd is-active firewalld.service
    case $answer in active | reloading) printf 'firewalld %s\n' "$(firewalld_version)" ;; esac
  fi
  command -v nft >/dev/null 2>&1 || return 0
  tables=$(nft list tables 2>/dev/null) || echo 'lacks nftables'
  echo "$tables" | while read -r _ family table; do
    case "$family $table" in
      'ip filter' | 'ip6 filter') nft list chain "$family" filter INPUT 2>/dev/null ;;
      ip*' nat' | ip*' mangle' | ip*' raw' | ip*' security' | *' firewalld' | *' kube-proxy') ;;
      'ip '* | 'ip6 '* | 'inet '*) nft list table "$family" "$table" 2>/dev/null ;;
    esac
  done | chains
  return 0
}

# input_rules KEY COMMAND: it fails while another process holds its lock, and the host would seem to have no
# firewall. Old releases lack -w.
input_rules() {
  command -v "$2" >/dev/null || return 0
  rules=$("$2" -S INPUT) || rules=$("$2" -w -S INPUT)
  each_row "$rules" input_rule "$1"
} 2>/dev/null

input_rule() { printf '%s %s\n' "$1" "$row"; }

# D-Bus is faster: firewall-cmd takes a third of a second to start.
firewalld_version() {
  busctl get-property org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 \
    org.fedoraproject.FirewallD1 version 2>/dev/null || firewall-cmd --version 2>/dev/null
}

# chains: reads the output of nft, and prints base chains that filter incoming or forwarded
# packets.
chains() {
  within='' table=''
  while read -r first second third rest; do
    case $first in
      table) table="$second $third" within='' ;;
      chain) chain=$second within='' ;;
      '}') within='' ;;
      type)
        case "$second $third $rest" in
          'filter hook input '* | 'filter hook forward '*) ;;
          *) continue ;;
        esac
        case $table in
          'ip filter') printf 'rule %s\n' "$third $rest" ;;
          'ip6 filter') printf 'rule6 %s\n' "$third $rest" ;;
          *) within=1; printf 'chain %s\n' "$table $chain $third $rest" ;;
        esac
        ;;
      *) [ -z "$within" ] || printf 'chain-rule %s\n' "$first $second $third $rest" ;;
    esac
  done
}
