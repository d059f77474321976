# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# The script of VPCNetwork.

#   start ADDRESS  leaves all interfaces but the one with ADDRESS to the VPC CNI
#   stop           gives them back
#   check          fails if systemd-networkd would configure them
set -eu

# The file is in /run, because another instance type or a copy of the disk has other interface
# names, and the host would then boot without a network. Its name sorts after the files of single
# interfaces, such as 10-netplan-ens5, and before those for all, such as 80-ec2.
unmanaged=/run/systemd/network/75-kubewright-vpc.network
settings=/etc/systemd/networkd.conf.d/80-kubewright.conf

is_active() { systemctl --quiet is-active "$1"; }

# interfaces SELECTOR...: prints the interfaces that have such an address.
interfaces() {
  ip -o address show "$@" | while read -r _ name _; do printf '%s\n' "$name"; done | uniq
}

# find_primary ADDRESS: sets $primary. At boot the address may come late.
find_primary() {
  tries=60
  until primary=$(interfaces to "$1" | head -n 1) && [ -n "$primary" ]; do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || { echo "the address $1 is not on this host" >&2; return 1; }
    sleep 1
  done
}

# unmanage_all_but INTERFACE...: a negated Name= also matches an interface by its alternative names,
# and Property= needs udev. With both, networkd never loses one of these interfaces.
unmanage_all_but() {
  mkdir -p "${unmanaged%/*}"
  {
    printf '# Written by kubewright.\n[Match]\nDriver=ena ixgbevf vif veth\nName=!%s\n' "$*"
    printf 'Property=!INTERFACE=%s\n' "$@"
    printf '\n[Link]\nUnmanaged=yes\n'
  } >"$unmanaged.new"
  mv -f "$unmanaged.new" "$unmanaged"
}

# networkd reads its own settings only when it starts.
has_old_settings() {
  [ -e "$settings" ] || return 1
  started=$(TZ=UTC systemctl show --value -p ExecMainStartTimestamp systemd-networkd.service)
  [ "$(stat -c %Y "$settings")" -ge "$(date -d "$started" +%s)" ]
}

# A reload ends the DHCP leases of interfaces that networkd gives up, and the kernel then deletes
# their routes. So while pods may run, configured interfaces stay with networkd until the next boot.
start_networkd() {
  rm -f /run/systemd/network/*.network.d/ec2net_alias.conf
  # shellcheck disable=SC2046 # a list of names
  if is_active kubelet.service; then
    unmanage_all_but $(interfaces scope global)
  else
    unmanage_all_but "$primary"
    if networkctl reload && ! has_old_settings; then return 0; fi
  fi
  systemctl restart systemd-networkd.service
}

# Applying the connections again drops what nm-cloud-setup has added to them.
reapply_connections() {
  { ip -4 rule show; ip -6 rule show; } | grep -q 'lookup 30[24][0-9][0-9]' || return 0
  LC_ALL=C nmcli -t -f DEVICE,TYPE,STATE device | while IFS=: read -r name kind; do
    [ "$kind" != ethernet:connected ] || nmcli device reapply "$name"
  done
}

start() {
  find_primary "$1"
  # A run that has begun would add addresses and rules again.
  systemctl stop 'refresh-policy-routes@*.service' 'nm-cloud-setup*.service'
  if command -v udevadm >/dev/null 2>&1 && is_active systemd-udevd.service; then
    udevadm control --reload
  fi
  if is_active systemd-networkd.service; then start_networkd; fi
  if is_active NetworkManager.service; then reapply_connections; fi
  if [ -e /usr/lib/systemd/system/ec2net-ifup@.service ]; then
    ip -4 address flush dev "$primary" secondary
  fi
}

stop() {
  [ -e "$unmanaged" ] || return 0
  rm -f "$unmanaged"
  if is_active systemd-networkd.service && [ "$(systemctl is-system-running)" != stopping ]; then
    networkctl reload || systemctl restart systemd-networkd.service
  fi
}

check() {
  if is_active systemd-networkd.service && [ ! -e "$unmanaged" ]; then
    echo "$unmanaged is missing"
    return 1
  fi
}

case ${1-}:$# in
  start:2) start "$2" ;;
  stop:1) stop ;;
  check:1) check ;;
  *)
    echo "usage: $0 start ADDRESS|stop|check" >&2
    exit 64
    ;;
esac
