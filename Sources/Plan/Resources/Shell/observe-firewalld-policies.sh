# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Checks whether firewalld still has the policies that it loaded last.

# policies_live NAME...: prints the loaded policies. D-Bus is faster: firewall-cmd takes a third of
# a second to start.
policies_live() {
  for name; do
    busctl call org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 \
      org.fedoraproject.FirewallD1.policy getPolicySettings s "$name" 2>/dev/null || return 1
  done
}

# policies_held LABEL SEAL NAMES...
policies_held() {
  while [ $# -gt 0 ]; do
    sealed='' held=no
    if [ -f "$2" ]; then read -r sealed <"$2"; fi
    # shellcheck disable=SC2086 # names
    if live=$(policies_live $3); then
      live=$(printf '%s' "$live" | sha256)
      [ "${live%% *}" != "$sealed" ] || held=held
    fi
    printf 'value %s %s\n' "$1" "$held"
    shift 3
  done
}
