# shellcheck shell=sh disable=SC2154 # HostDiagnosticsScript sets $boundary and $units
# SPDX-License-Identifier: Apache-2.0
# Prints the logs and the state of a host, and changes nothing. It reads no configuration file, no
# environment and no arguments of processes, because they hold secrets.

# file NAME: begins a file of the bundle.
file() { printf '\n%s %s\n' "$boundary" "$1"; }

# last COMMAND...: prints the last 2 MiB of its output, in whole lines. A broken host may hang.
last() {
  if timeout 1 true 2>/dev/null; then set -- timeout 20 "$@"; fi
  { echo; "$@" 2>&1 || echo "($* ended with status $?)"; } | tail -c 2097152 | sed 1d
}

# show COMMAND...: prints the command and its output, if the host has the tool.
show() {
  command -v "$1" >/dev/null 2>&1 || return 0
  printf '$ %s\n' "$*"
  last "$@"
  echo
}

# collect OPTION...: the options are for journalctl.
collect() {
  for path in /etc/systemd/system/kubewright*.service; do
    case " $units " in *" ${path##*/} "*) continue ;; esac
    [ ! -e "$path" ] || units="$units ${path##*/}"
  done
  file units.txt
  # The systemctl of CentOS 7 ends after the first unit, because it does not know NRestarts.
  # shellcheck disable=SC2016,SC2086 # one time limit for all units, and one word for each
  last sh -c 'for unit; do
    systemctl show -p Id -p LoadState -p ActiveState -p SubState -p UnitFileState -p Result \
      -p NRestarts -p ExecMainStatus -p ActiveEnterTimestamp -p DropInPaths "$unit"
    echo
  done' sh $units
  show systemctl list-units --failed --no-pager
  if has_old_systemd; then
    show systemctl list-units --type=timer --all --no-pager
  else
    show systemctl list-timers --all --no-pager
  fi
  file system.txt
  show date -u
  show cat /proc/version /proc/uptime /proc/loadavg /proc/meminfo
  show df -Pk / /var/lib /var/log
  show df -Pi / /var/lib /var/log
  show ps -e -o pid,ppid,rss,stat,comm
  show getenforce
  show systemctl is-active fapolicyd.service
  # Only the denials: other records have the arguments of processes.
  log=/var/log/audit/audit.log
  [ ! -f $log ] || show grep -E '^(node=[^ ]* )?type=(AVC|SELINUX_ERR|FANOTIFY) ' $log | tail -n 200
  file network.txt
  show ip address
  show ip route
  show ip -6 route
  show ss -lntup
  show iptables-save
  show ip6tables-save
  show nft list table inet firewalld
  for unit in $units; do
    file "$unit.log"
    adapted last journalctl --unit="$unit" "$@"
  done
  # Unlike --dmesg, this includes the boot before a crash.
  file kernel.log
  adapted last journalctl "$@" _TRANSPORT=kernel
}
