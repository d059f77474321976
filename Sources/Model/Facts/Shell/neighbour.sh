# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Finds the machine that has an address, by ARP or neighbour discovery, which firewalls let pass.

# neighbour ADDRESS INTERFACE: prints `neighbour MAC` if a machine answers.
neighbour() {
  # The kernel remembers machines that are gone.
  ip neigh del "$1" dev "$2"
  # It asks for the address when a packet goes there; 9 is the port that discards.
  # shellcheck disable=SC2016 # bash expands it
  bash -c 'echo >"/dev/udp/$0/9"' "$1" || ping -c 1 -W 1 "$1" >/dev/null
  for _ in 1 2 3 4; do
    found=$(ip neigh show to "$1" dev "$2")
    case $found in
      *lladdr*) found=${found#*lladdr } && echo "neighbour ${found%% *}" && return 0 ;;
      *FAILED*) return 0 ;;
    esac
    sleep 1
  done
} 2>/dev/null
