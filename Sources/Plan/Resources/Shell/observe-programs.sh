# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints which programs exist, and which packages have lost one.

# required_programs LABEL PATH-OR-NAME...
required_programs() {
  while [ $# -gt 0 ]; do
    found=$(command -v "$2")
    if [ -f "$found" ] && [ -x "$found" ]; then printf 'exists %s\n' "$1"; fi
    shift 2
  done
}

# package_of NAME-OR-PATH: prints the package that has a program or a library of this name, even if the file is gone.
# Outside /usr/libexec, the name alone counts, because packages and links disagree about /usr and sbin.
package_of() {
  case $1 in
    /usr/libexec/*) ;;
    *.so*) set -- "/usr/lib64/${1##*/}" "/usr/lib/${1##*/}" "*lib/*/${1##*/}" ;;
    *) set -- "/usr/sbin/${1##*/}" "/usr/bin/${1##*/}" "/sbin/${1##*/}" "/bin/${1##*/}" ;;
  esac
  {
    timeout 30 dpkg-query -S "$@" | sed '/^[^:]*diversion /d; s/[:,].*//'
    timeout 30 rpm -qf --qf '%{NAME}\n' "$@" | grep -v ' '
  } 2>/dev/null | head -n 1
}

# lost_programs PROGRAMS: prints `PACKAGE PROGRAM` for each program that is missing or empty, although its package is there.
lost_programs() {
  for program in $1; do
    found=$(command -v "$program")
    if [ -s "$found" ] && [ -x "$found" ]; then continue; fi
    found=$(package_of "$program")
    [ -z "$found" ] || printf '%s %s\n' "$found" "$program"
  done
}

# packaged_programs LABEL PROGRAMS...
packaged_programs() {
  while [ $# -gt 0 ]; do
    lost=$(lost_programs "$2")
    [ -z "$lost" ] || printf 'value %s %s\n' "$1" "$(echo "$lost" | sed 's/\(.*\) \(.*\)/\2 (\1)/; $!s/$/, /' | tr -d '\n')"
    shift 2
  done
}
