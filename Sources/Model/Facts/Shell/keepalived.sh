# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints the virtual IP that Kubewright has set up, and what the host's own keepalived uses.

keepalived_settings() {
  [ ! -e "$keepalived_configuration" ] || sed -n 's/^# virtual IP /virtual-ip /p' "$keepalived_configuration"
  [ -d /etc/keepalived ] || return 0
  { systemctl is-active keepalived.service || systemctl is-enabled keepalived.service; } >/dev/null || return 0
  # Only numbers and addresses: the files may have passwords.
  find /etc/keepalived -type f -name '*.conf' -exec cat {} + | sed -n \
    -e 's/^[[:space:]]*virtual_router_id[[:space:]]*\([0-9]*\).*/keepalived-router \1/p' \
    -e 's/^[[:space:]]*\(virtual_ipaddress[[:space:]]*{[[:space:]]*\)\{0,1\}\([0-9a-fA-F]*[.:][0-9a-fA-F.:]*\).*/keepalived-address \2/p'
} 2>/dev/null
