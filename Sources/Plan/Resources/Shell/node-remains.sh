# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Undoes what the kubelet and the runtime change on a host by themselves.

# remove_shutdown_delay: the kubelet writes this file if logind would not wait long enough for pods.
# Without the signal, logind keeps the delay, and the next kubelet does not write the file.
remove_shutdown_delay() {
  file=/etc/systemd/logind.conf.d/99-kubelet.conf
  [ -e "$file" ] || return 0
  rm -f "$file" || return 1
  rmdir "${file%/*}" 2>/dev/null
  systemctl kill --signal=HUP systemd-logind.service 2>/dev/null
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
  unmount_below "$1" && rm -rf "${1:?}"/* || return 1
  rmdir "$1" 2>/dev/null
  return 0
}
