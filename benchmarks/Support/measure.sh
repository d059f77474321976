# SPDX-License-Identifier: Apache-2.0
# Measures time and CPU time, and shows the log of a command that fails.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

set -o pipefail
shopt -s inherit_errexit
. scripts/lib.sh
. Tests/EndToEnd/Support/checks.sh

# A script defines it again if it starts anything.
clean_up() { :; }

finish() {
  local status=$? command=$BASH_COMMAND
  if [ "$status" != 0 ]; then
    [ -z "${running:-}" ] || tail -n 40 "$work/log" >&2
    say "exit $status: ${running:-$command}"
  fi
  clean_up || :
  rm -rf "$work"
}
trap finish EXIT

# quietly COMMAND... runs it in a subshell, with its output in $work/log. A test of its status would turn `set -e` off
# in a function, so `finish` reports the failure.
quietly() {
  running=$*
  ("$@") >"$work/log" 2>&1
  running=
}

# preparing WHAT COMMAND... announces work that is not measured.
preparing() {
  say "$1"
  quietly "${@:2}"
}

# runs DEFAULT prints the numbers of the repeats.
runs() { seq "${RUNS:-$1}"; }

# calculate DECIMALS EXPRESSION
calculate() { awk "BEGIN { printf \"%.$1f\", $2 }"; }

ratio() { calculate 2 "$1 / $2"; }

# median COLUMN FILE
median() {
  cut -d ' ' -f "$1" "$2" | sort -g | awk '{all[NR] = $1} END {print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2}'
}

now() { date +%s.%N; }

# spent GROUP...: the CPU seconds of control groups.
spent() {
  for group in "$@"; do
    # It counts what cpuacct counts.
    case $group in */unified/*) continue ;; esac
    cat "$group/cpuacct.usage" 2>/dev/null || sed -n 's/^usage_usec \(.*\)/\1000/p' "$group/cpu.stat" 2>/dev/null || :
  done | awk '{sum += $1} END {printf "%.3f", sum / 1e9}'
}

# busy prints the CPU seconds that this machine has used.
busy() { awk -v ticks="$(getconf CLK_TCK)" '$1 == "cpu" { printf "%.2f", ($2 + $3 + $4 + $7 + $8) / ticks }' /proc/stat; }

# timed COMMAND... sets $took, and $cpu to the CPU time of this machine.
timed() {
  # Otherwise the command would wait for the writes of its preparation.
  sync
  cpu=$(busy) start=$(now)
  quietly "$@"
  took=$(calculate 2 "$(now) - $start") cpu=$(calculate 1 "$(busy) - $cpu")
}

# mark TEXT adds a line to the timeline of a timed function, in the format of Kubewright's.
mark() { printf '[%5ss] %s\n' "$(calculate 1 "$(now) - $start")" "$*"; }

# report WHAT [DETAIL] prints the result of `timed`.
report() {
  echo "$1: $took s, $cpu s of CPU time${2:+; $2}"
  [ -z "${VERBOSE:-}" ] || sed -n 's/^\[ *[0-9.]*s\]/  &/p' "$work/log"
}

# measure WHAT COMMAND...
measure() {
  timed "${@:2}"
  report "$1"
}

# check_parts PART...: each has a function measure_PART.
check_parts() {
  for part; do
    declare -F "measure_$part" >/dev/null || { echo "unknown part '$part': the top of $0 lists the parts" >&2; exit 2; }
  done
}
