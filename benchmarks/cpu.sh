# SPDX-License-Identifier: Apache-2.0
# Measures CPU time for the benchmarks.
# shellcheck shell=sh

# spent GROUP...: the CPU seconds of control groups.
spent() {
  for group in "$@"; do
    # It counts what cpuacct counts.
    case $group in */unified/*) continue ;; esac
    cat "$group/cpuacct.usage" 2>/dev/null || sed -n 's/^usage_usec \(.*\)/\1000/p' "$group/cpu.stat" 2>/dev/null || :
  done | awk '{sum += $1} END {printf "%.3f", sum / 1e9}'
}

# busy prints the CPU seconds that this computer has used.
busy() { awk -v ticks="$(getconf CLK_TCK)" '$1 == "cpu" { print ($2 + $3 + $4 + $7 + $8) / ticks }' /proc/stat; }
