#!/bin/sh
# kubewright: prints the state of 4 resources, and changes nothing.
# shellcheck disable=SC2016,SC1003,SC1111,SC1112,SC2028,SC2034,SC2119,SC2120,SC2317,SC2329
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
TZ=UTC0
export PATH LC_ALL TZ
umask 077
hex() { od -An -v -tx1 | tr -d ' \n'; }
if command -v sha256sum >/dev/null 2>&1; then
  sha256() { sha256sum "$@"; }
elif command -v openssl >/dev/null 2>&1; then
  sha256() { openssl dgst -sha256 -r "$@"; }
else
  sha256() { busybox sha256sum "$@"; }
fi
# stat_paths LABEL PATH...
stat_paths() {
  labels='' count=$# newline='
'
  while [ "$count" -gt 0 ]; do
    if [ -e "$2" ] || [ -L "$2" ]; then
      labels="$labels $1"
      set -- "$@" "$2"
    fi
    shift 2
    count=$((count - 2))
  done
  [ $# -gt 0 ] || return 0
  found=$(stat -c '%f %s %u %g %U/%G' "$@") || return 1
  # `read` would ask the kernel for every single byte.
  for label in $labels; do
    line=${found%%"$newline"*}
    found=${found#*"$newline"}
    printf 'stat %s %s\n' "$label" "$line"
  done
}
# digest_paths LABEL DIGEST-OR-DASH PATH...: prints contents that differ from DIGEST.
digest_paths() {
  labels='' count=$# newline='
'
  while [ "$count" -gt 0 ]; do
    if [ -f "$3" ] && [ ! -L "$3" ]; then
      labels="$labels $1=$2"
      set -- "$@" "$3"
    fi
    shift 3
    count=$((count - 3))
  done
  [ $# -gt 0 ] || return 0
  found=$(sha256 "$@") || return 1
  # `read` would ask the kernel for every single byte.
  for label in $labels; do
    show_digest "$label" "${found%% *}" "$1"
    found=${found#*"$newline"}
    shift
  done
}

digest_odd_paths() {
  while [ $# -gt 0 ]; do
    if [ -f "$3" ] && [ ! -L "$3" ]; then
      sum=$(sha256 <"$3") || return 1
      show_digest "$1=$2" "${sum%% *}" "$3"
    fi
    shift 3
  done
}

# show_digest LABEL=WANTED SUM PATH
show_digest() {
  printf 'sha256 %s %s\n' "${1%%=*}" "$2"
  case ${1#*=} in
    - | "$2") return 0 ;;
  esac
  [ "$(wc -c <"$3")" -lt 65536 ] || return 0
  printf 'content %s %s\n' "${1%%=*}" "$(hex <"$3")"
}
# text_seals LABEL FILE...
text_seals() {
  while [ $# -gt 0 ]; do
    if [ -f "$2" ] && read -r sum _ <"$2"; then printf 'seal %s %s\n' "$1" "$sum"; fi
    shift 2
  done
}
# units LABEL NAME STAMP-FILE...
units() {
  labels='' count=$#
  while [ "$count" -gt 0 ]; do
    labels="$labels $1"
    if [ -f "$3" ] && read -r stamp <"$3"; then printf 'stamp %s %s\n' "$1" "$stamp"; fi
    set -- "$@" "$2"
    shift 3
    count=$((count - 3))
  done
  command -v systemctl >/dev/null 2>&1 || return 0
  set -- -p Id -p LoadState -p ActiveState -p SubState -p UnitFileState "$@"
  found=$(systemctl show -p NeedDaemonReload "$@" 2>/dev/null)
  case $found in
    *NeedDaemonReload=yes*)
      # What nobody edits is changed only if systemd says it of all units, because another was enabled.
      [ "$(systemctl show -p NeedDaemonReload basic.target 2>/dev/null)" != NeedDaemonReload=yes ] \
        || found=$(systemctl show "$@" 2>/dev/null)
      ;;
  esac
  printf 'units%s\n%s\nunits-end\n' "$labels" "$found"
}
main() {
  state=/var/lib/kubewright
  printf '%s\n' 'id 0 directory:/etc/kubernetes
id 1 file:/etc/kubernetes/demo.conf
id 2 file:/etc/systemd/system/demo.service
id 3 unit:demo.service'
  stat_paths \
    0 /etc/kubernetes/. \
    1 /etc/kubernetes/demo.conf \
    2 /etc/systemd/system/demo.service || exit 1
  digest_paths \
    1 4f87f2d99baa0df66be1f35b8e3574d1574a42acc840a2a590dbc913f68f5179 /etc/kubernetes/demo.conf \
    2 d4fded2cad024081ba5944d682e2edad1ba9832d97c2111bb07d1d323d735330 /etc/systemd/system/demo.service || exit 1
  text_seals \
    1 /var/lib/kubewright/seals/text-189aae825735 \
    2 /var/lib/kubewright/seals/text-2f60ab13567a || exit 1
  units \
    3 demo.service /var/lib/kubewright/stamps/demo.service || exit 1
  printf 'end\n'
}
{ main; exit; } </dev/null
