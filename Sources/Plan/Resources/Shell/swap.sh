# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Turns swap off, and on again.

swap_off() {
  # With -a, swapoff does not report an area that it cannot find, such as that of a container's host.
  if ! loudly swapoff -a; then
    areas=$(sed -n '2,$s/[[:space:]].*//p' /proc/swaps | tr '\n' ' ')
    # In a container, swapoff also fails for entries of fstab that are not in use.
    if [ -n "$areas" ]; then
      refuse "cannot turn off the swap on ${areas% }: free some memory, or set system.swap to keep, as a container must"
      return 1
    fi
  fi
  if [ -d /run/systemd/system ]; then systemctl mask swap.target || return 1; fi
  [ -f /etc/fstab ] || return 0
  found=''
  set -f
  while IFS= read -r line || [ -n "$line" ]; do
    # shellcheck disable=SC2086 # its fields
    set -- $line
    case ${1-} in
      '' | '#'*) ;;
      *)
        if [ "${3-}" = swap ]; then
          found=1
          line="#kubewright-swap# $line"
        fi
        ;;
    esac
    printf '%s\n' "$line" || return 1
  done </etc/fstab >"$temp" || return 1
  set +f
  if [ -n "$found" ]; then replace_other /etc/fstab; else rm -f "$temp"; fi
}

# swap_back PRIOR
swap_back() {
  if [ "$1" != masked ] && [ -d /run/systemd/system ]; then
    # Some swap is not in fstab, such as compressed memory.
    { systemctl unmask swap.target && systemctl start swap.target; } || return 1
  fi
  [ -f /etc/fstab ] || return 0
  found=''
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in
      '#kubewright-swap# '*) found=1 line=${line#'#kubewright-swap# '} ;;
    esac
    printf '%s\n' "$line" || return 1
  done </etc/fstab >"$temp" || return 1
  if [ -z "$found" ]; then
    rm -f "$temp"
    return
  fi
  replace_other /etc/fstab || return 1
  loudly swapon -a
}
