# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Counts active swap areas, and those that the next boot would activate.

swap_state() {
  areas=-1 lines=0 masked=no
  if [ -r /proc/swaps ]; then
    while read -r _; do areas=$((areas + 1)); done </proc/swaps
  fi
  [ "$areas" -ge 0 ] || areas=0
  if [ -r /etc/fstab ]; then
    while read -r device _ type _ || [ -n "$device" ]; do
      case $device in
        '' | '#'*) ;;
        *) [ "$type" != swap ] || lines=$((lines + 1)) ;;
      esac
    done </etc/fstab
  fi
  # Without systemd as process 1, there is no target to mask.
  if [ ! -d /run/systemd/system ] || [ "$(readlink /etc/systemd/system/swap.target)" = /dev/null ]
  then
    masked=yes
  fi
  printf 'swap %s %s %s %s\n' "$1" "$areas" "$lines" "$masked"
}
