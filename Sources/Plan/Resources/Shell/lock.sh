# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Makes sure that only one run changes a host at a time.

# lock: a link whose target says who holds it comes to be at once, with all it says.
lock() {
  boot=unknown
  if [ -r /proc/sys/kernel/random/boot_id ]; then read -r boot </proc/sys/kernel/random/boot_id; fi
  started "$$"
  mine=$$.$birth.$boot tries=5
  while ! ln -s "$mine" "$state/lock" 2>/dev/null; do
    holder=$(readlink "$state/lock")
    pid=${holder%%.*} rest=${holder#*.}
    if [ "${rest#*.}" = "$boot" ] && started "$pid" && [ "$birth" = "${rest%%.*}" ]; then
      printf 'kubewright: another run (process %s) is at work on this host\n' "$pid" >&2
      exit 75
    fi
    [ "$tries" -gt 0 ] || stop "cannot lock $state"
    tries=$((tries - 1))
    # Its process is dead. Another run may have found that too and hold the lock by now.
    mv -f "$state/lock" "$state/lock.$$" 2>/dev/null || continue
    [ "$(readlink "$state/lock.$$")" = "$holder" ] || ln -s "$(readlink "$state/lock.$$")" "$state/lock"
    rm -f "$state/lock.$$"
  done
}

# started PROCESS: sets $birth to when it was started; numbers are used again, times are not.
started() {
  birth=''
  case $1 in
    '' | *[!0-9]*) return 1 ;;
  esac
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  # shellcheck disable=SC2086 # the fields behind the command's name
  set -- ${line##*') '}
  shift 19
  birth=$1
}
