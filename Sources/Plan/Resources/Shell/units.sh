# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Starts, stops and enables systemd units. Works with systemd 197 and later.

# unit NAME VERB SECONDS STAMP-FILE STAMP [patient]: enables it, and waits until it is active. With a sixth
# word it may fall as often as it likes. $LEAST_WAIT, the value of --timeout, raises SECONDS.
unit() {
  enabled=$(systemctl is-enabled "$1" 2>/dev/null)
  [ "$enabled" != masked ] || systemctl unmask "$1" || return 1
  enable_unit "$1" "$enabled" || return 1
  read_units "$1" || return 1
  now=$(systemctl is-active "$1" 2>/dev/null)
  [ "$now" = inactive ] || systemctl reset-failed "$1" 2>/dev/null
  # Five looks a second. The job runs beside, because it may wait longer than we do.
  allowed=$((LEAST_WAIT > $3 ? LEAST_WAIT : $3))
  left=$((allowed * 5)) job='' steady=5 falls=0 reason='' before=''
  rm -f "$state"/tmp/job* || return 1
  # The job of an earlier run may still end, and must not be taken for this one.
  job_verb=$2 job_file=$state/tmp/job.$$
  # If its package or an earlier run has started it, it may not have read our files. A change of them
  # has removed the stamp, or marked it.
  if [ "$2" = start ] && { [ ! -e "$4" ] || grep -q '+pending$' "$4"; }; then
    case $now in active | activating) job_verb=restart ;; esac
  fi
  # A subshell would hold the script's output, and so the SSH session, for as long as the unit starts.
  # shellcheck disable=SC2016 # arguments of the new shell
  sh -c 'systemctl "$1" "$2"; echo "$?" >"$3.new"; mv "$3.new" "$3"' sh "$job_verb" "$1" "$job_file" 4>&- &
  while :; do
    if [ -z "$job" ] && [ -f "$job_file" ] && ! read -r job <"$job_file"; then
      refuse "cannot write $job_file: is the disk full?"
      return 1
    fi
    if [ -n "$job" ]; then
      now=$(systemctl is-active "$1" 2>/dev/null)
      case $now in
        active)
          # One that fell is believed after a second.
          steady=$((steady + 1))
          [ "$steady" -le 5 ] || break
          ;;
        # One that systemd starts again may yet come up; one that it gave up will not.
        activating | reloading | deactivating)
          # Five tries are 8 s with RestartSec=2; a neighbour that is starting answers within 10.
          if [ $# -eq 5 ] && keeps_falling "$1" && [ "$left" -le $((allowed * 5 - 50)) ]; then
            unit_failed "$1" "failed $falls times after $2: ${reason% SubState=*}"
            return 1
          fi
          ;;
        *) unit_failed "$1" "is ${now:-unknown} after $2"; return 1 ;;
      esac
    fi
    # After an interruption, the script must not hold the host's lock for all of a long --timeout.
    if [ "$left" -lt $(((allowed - $3) * 5)) ] && [ $((left % 25)) -eq 0 ] && ! is_connected; then left=0; fi
    if [ "$left" -le 0 ]; then
      # systemd runs the jobs that this one comes after.
      others=$(systemctl list-jobs --no-legend 2>/dev/null | awk -v own="$1" '
        $2 == own { waits = $4 == "waiting" } $2 != own && $4 == "running" { all = all " " $2 }
        END { if (waits && all) print ", because it waits for" all }')
      unit_failed "$1" "is not active $allowed s after $2$others (--timeout $((allowed * 2)) waits longer)"
      return 1
    fi
    sleep 0.2 2>/dev/null || { sleep 1; left=$((left - 4)); }
    left=$((left - 1))
  done
  rm -f "$job_file"
  if [ "$2" = reload-or-restart ] && [ "$job" != 0 ]; then
    unit_failed "$1" 'still runs, but could not load its new settings'
    return 1
  fi
  printf '%s\n' "$5" >"$4.new" && mv -f "$4.new" "$4"
}

# read_units NAME: systemd reads unit files that have changed. This takes 0.2 s of CPU time, and is
# left out if systemd knows the present file of this unit, and that it is enabled. Version 252
# does not notice the first drop-in.
read_units() {
  [ -n "$reload" ] || return 0
  case $(systemctl show -p LoadState -p NeedDaemonReload -p UnitFileState "$1" 2>/dev/null | sort | tr '\n' ' ') in
    *LoadState=loaded*NeedDaemonReload=no*UnitFileState=enabled*)
      [ -d "/etc/systemd/system/$1.d" ] || return 0
      ;;
  esac
  # shellcheck disable=SC2034 # read in steps.sh
  systemctl daemon-reload && reload='' outdated=''
}

# keeps_falling NAME: whether it fell five times for the same reason. Each time has a process of its own:
# before version 235 systemd counts no restarts.
keeps_falling() {
  fate=$(unit_fate "$1")
  case $fate in
    *=auto-restart*) ;;
    *) return 1 ;;
  esac
  process=$(systemctl show -p ExecMainPID "$1")
  [ "$fate" = "$reason" ] || reason=$fate falls=0
  if [ "$process" != "$before" ]; then
    before=$process falls=$((falls + 1)) steady=0
    tell_exit "${reason% SubState=*}"
  fi
  [ "$falls" -ge 5 ]
}

# unit_fate NAME: how it ended, in one line.
unit_fate() {
  systemctl show -p SubState -p Result -p ExecMainStatus "$1" 2>/dev/null | tr '\n' ' '
}

# enable_unit NAME STATE: before version 230 systemd enables no unit file that is a link; where they
# are, the boot hook starts them.
enable_unit() {
  # shellcheck disable=SC2034 # read in steps.sh
  [ "$2" = enabled ] || outdated=1
  systemctl --no-reload enable "$1" || [ -L "/etc/systemd/system/$1" ]
}

# boot_unit NAME: enables and starts it; nobody waits for what may need other hosts.
boot_unit() {
  enable_unit "$1" "$(systemctl is-enabled "$1" 2>/dev/null)" || return 1
  read_units "$1" || return 1
  systemctl --no-block start "$1"
}

# unit_failed NAME WHAT: its last log lines, then the message.
unit_failed() {
  journalctl -u "$1" -n20 --no-pager -o cat 2>/dev/null
  printf '%s %s\n' "$1" "$2"
}

# remove_unit NAME STAMP-FILE PRIOR: stopped, its processes too; enabled only if it was before us.
remove_unit() {
  rm -f "$2" || return 1
  command -v systemctl >/dev/null 2>&1 || return 0
  case $(systemctl show -p LoadState "$1" 2>/dev/null) in
    LoadState=not-found | '') return 0 ;;
    # Before version 205, a unit without a file has this state.
    LoadState=error) [ -e "/etc/systemd/system/$1" ] || return 0 ;;
  esac
  group=$(systemctl show -p ControlGroup "$1")
  # Before version 205, the value is a list of CONTROLLER:PATH.
  group=${group##*[=:]}
  # Units that require it stop with it, as some packages of Docker do with containerd.
  for other in $(systemctl show -p RequiredBy -p BoundBy "$1" | sed -n -e 's/^RequiredBy=//p' -e 's/^BoundBy=//p'); do
    case $3:$(systemctl is-active "$other") in *a:active) echo "$other" >>"$2.with" || return 1 ;; esac
  done
  systemctl stop "$1" || return 1
  stopped="$stopped $1"
  # What a timer has started goes on without it, and could bring back what is removed next.
  case $1 in
    *.timer)
      systemctl stop "${1%.timer}.service" 2>/dev/null
      # One that was stopped at its work counts as failed.
      systemctl reset-failed "${1%.timer}.service" 2>/dev/null
      ;;
  esac
  case $3 in
    *e*) ;;
    # An old systemd does not disable a unit file that is a link, and has not enabled it either.
    *) systemctl disable "$1" || [ -L "/etc/systemd/system/$1" ] || return 1 ;;
  esac
  case $group in
    # Containers of others run there. Those of pods end with the pods.
    */containerd.service) ;;
    # Units of the kind KillMode=process leave theirs behind.
    *"/$1") kill_group "$group" ;;
  esac
  systemctl reset-failed "$1" 2>/dev/null
  return 0
}

# resume_unit NAME STAMP-FILE: starts a unit that ran before us, and those that stopped with it.
resume_unit() {
  [ -d /run/systemd/system ] || return 0
  systemctl daemon-reload || return 1
  # The unit may be gone with its package.
  if [ "$(systemctl show -p LoadState "$1" 2>/dev/null)" = LoadState=loaded ]; then
    systemctl start "$1" || refuse "kubewright: cannot start $1, which ran before; repair it, or mask it" || return 1
    [ ! -f "$2.with" ] || while read -r other; do systemctl --no-block start "$other"; done <"$2.with"
  fi
  rm -f "$2.with"
}

# kill_group CONTROL-GROUP
kill_group() {
  for base in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
    for list in "$base$1/cgroup.procs" "$base$1"/*/cgroup.procs; do
      [ -r "$list" ] || continue
      while read -r process; do
        # 0 is a process of another namespace, and our own group to kill.
        [ "$process" = 0 ] || kill -9 "$process" 2>/dev/null
      done <"$list"
    done
  done
}
