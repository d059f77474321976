# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh SCRIPT UNIT: reloads UNIT after each reload or start of firewalld. systemd runs one reload at a time,
# and none of a stopped unit.

name=org.fedoraproject.FirewallD1
busctl monitor --match "type='signal',sender='$name',interface='$name',member='Reloaded'" \
  --match "type='signal',member='NameOwnerChanged',arg0='$name'" \
  | while read -r line; do
    case $line in
      *Member=*Reloaded*) systemctl reload "$1" ;;
      # It answers when it has loaded its rules.
      *Member=*NameOwnerChanged*) firewall-cmd -q --state && systemctl reload "$1" ;;
    esac </dev/null
  done
