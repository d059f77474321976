# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Looks for packages of apt and rpm.

# list_debs: dpkg-query reads its whole database for each question, so we ask once for all packages.
list_debs() { debs=$(dpkg-query -W -f '${Status}/${Package} ' 2>/dev/null); }

has_deb() {
  [ -n "${debs:-}" ] || list_debs
  case $debs in
    # Also one that must keep its version: its status is `hold ok installed`. The first letter is not
    # quoted, because dash would then try the whole pattern at each letter of a long list.
    *o"k installed/$1 "*) return 0 ;;
  esac
  return 1
}

# has_rpm NAME: no package provides a name with a version, such as kernel-devel-6.12.0-55.el10.
has_rpm() { rpm -q --whatprovides "$1" || rpm -q "$1"; } >/dev/null 2>&1

# packages_deb LABEL NAME PROGRAM-OR-DASH...
packages_deb() {
  while [ $# -gt 0 ]; do
    if has_deb "$2" || command -v "$3" >/dev/null 2>&1; then printf 'exists %s\n' "$1"; fi
    shift 3
  done
}

packages_rpm() {
  while [ $# -gt 0 ]; do
    if has_rpm "$2" || command -v "$3" >/dev/null 2>&1; then printf 'exists %s\n' "$1"; fi
    shift 3
  done
}

# packages_modules LABEL MODULE...: whether the running kernel has the module, from any package.
packages_modules() {
  while [ $# -gt 0 ]; do
    if [ -d "/sys/module/$2" ] || modprobe -n -q "$2" 2>/dev/null; then printf 'exists %s\n' "$1"; fi
    shift 2
  done
}

# automatic_packages LABEL PACKAGES...: prints those that apt may take away with others.
automatic_packages() {
  [ -n "${debs:-}" ] || list_debs
  while [ $# -gt 0 ]; do
    found=$(automatic_deb "$2")
    [ -z "$found" ] || printf 'value %s%s\n' "$1" "$found"
    shift 2
  done
}

# automatic_deb PACKAGES: each is NAME/PROGRAM, because another package may bring the program.
automatic_deb() {
  # The file has a paragraph for each package.
  marked=$(sed -n -e '/^Package: /h' -e '/^Auto-Installed: 1$/{x;s/^Package: //p;}' \
    /var/lib/apt/extended_states 2>/dev/null | tr '\n' ' ')
  for wanted in $1; do
    name=${wanted%/*}
    if ! has_deb "$name"; then
      path=$(command -v "${wanted#*/}") || continue
      name=$(dpkg-query -S "$path" 2>/dev/null) || continue
      name=${name%%:*}
    fi
    case " $marked" in *" $name "*) printf ' %s' "$name" ;; esac
  done
}

# versions_deb LABEL NAME PROGRAM...: prints the version of each package, and that of a program.
versions_deb() {
  while [ $# -gt 0 ]; do
    versions "$1" "$(dpkg-query -W -f '${Version} ' "$2" 2>/dev/null)" "$3"
    shift 3
  done
}

versions_rpm() {
  while [ $# -gt 0 ]; do
    versions "$1" "$(rpm -q --qf '%{VERSION} ' "$2" 2>/dev/null)" "$3"
    shift 3
  done
}

# versions LABEL VERSIONS PROGRAM: several architectures of a package have the same version.
versions() {
  printf 'value %s %s %s\n' "$1" "${2%% *}" "$("$3" --version 2>/dev/null | head -n 1)"
}
