# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Undoes what the kubelet, kube-proxy and the runtime change on a host by themselves.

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

# remove_shutdown_delay: the kubelet writes this file if logind would not wait long enough for pods.
remove_shutdown_delay() {
  file=/etc/systemd/logind.conf.d/99-kubelet.conf
  [ -e "$file" ] || return 0
  rm -f "$file" || return 1
  rmdir "${file%/*}" 2>/dev/null
  return 0
}

# remove_pod_groups: removes the control groups of pods, as far as they are empty.
remove_pod_groups() {
  for group in /sys/fs/cgroup/kubepods* /sys/fs/cgroup/*/kubepods*; do
    case $group in */kubepods.slice) [ ! -d "$group" ] || systemctl stop kubepods.slice ;; esac
    [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} +
  done 2>/dev/null
  return 0
}

# remove_runtime_state FOLDER PROGRAMS: the folder stays while containers of others use it.
remove_runtime_state() {
  [ -d "$1" ] || return 0
  for process in /proc/[0-9]*; do
    { read -r line <"$process/stat"; } 2>/dev/null || continue
    # Shims that were just killed may still be zombies.
    case ${line##*') '} in Z*) ;; *) printf '%s\n' "${line#*'('}" ;; esac
  done | grep -Eq "^($2)" && return 0
  # It may be a mount point, or a link to another disk.
  rm -rf "${1:?}"/* || return 1
  rmdir "$1" 2>/dev/null
  return 0
}
