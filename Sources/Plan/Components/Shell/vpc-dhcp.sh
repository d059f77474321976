# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# The script of VPCNetwork for NetworkManager, which runs DHCP on each interface without a profile.

#   start ADDRESS  limits that to the interface with ADDRESS
#   stop           lifts the limit
set -eu

# The file is in /run, because the interface may have another name at the next boot.
settings=/run/NetworkManager/conf.d/80-kubewright-vpc.conf

is_active() { systemctl is-active "$1" >/dev/null; }

start() {
  primary=$(ip -o address show to "$1" | { read -r _ name _ && printf '%s\n' "$name"; })
  mkdir -p "${settings%/*}"
  printf '# Written by kubewright.\n[main]\nno-auto-default=*,except:interface-name:%s\n' \
    "$primary" >"$settings"
  is_active NetworkManager.service || return 0
  systemctl reload NetworkManager.service
  # Running pods would lose their routes with the address of their interface.
  ! is_active kubelet.service || return 0
  # NetworkManager gives the lowest priority to the profiles that it makes up.
  nmcli -t -f AUTOCONNECT-PRIORITY,UUID,DEVICE connection show --active \
    | while IFS=: read -r priority uuid device; do
      [ "$priority" != -999 ] || [ "$device" = "$primary" ] || nmcli connection down uuid "$uuid"
    done
}

stop() {
  rm -f "$settings"
  if is_active NetworkManager.service && [ "$(systemctl is-system-running)" != stopping ]; then
    systemctl --no-block reload NetworkManager.service
  fi
}

case ${1-}:$# in
  start:2) start "$2" ;;
  stop:1) stop ;;
  *)
    echo "usage: $0 start ADDRESS|stop" >&2
    exit 64
    ;;
esac
