# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# The tests of a client pod, in an image that has /bin/busybox.

bb() { /bin/busybox "$@"; }

# Up to BusyBox 1.29, timeout takes the seconds as an option.
option=-t
if bb timeout 60 /bin/busybox true 2>/dev/null; then option=''; fi

# within SECONDS APPLET ARGUMENT...
within() {
  seconds=$1
  shift
  bb timeout $option "$seconds" /bin/busybox "$@" && return
  [ $? -lt 128 ] || echo "timed out after $seconds s" >&2
  return 1
}

# report LABEL TRIES SECONDS COMMAND...: prints the label, `ok` or `failed`, and the command's last line.
# It gives up when both the tries and the seconds are used up.
report() {
  label=$1 tries=$2 end=$(($(bb date +%s) + $3)) verdict=ok
  shift 3
  until said=$("$@" 2>&1); do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || [ "$(bb date +%s)" -lt "$end" ] || { verdict=failed; break; }
    bb sleep 0.5
  done
  echo "$label $verdict ${said##*
}"
  [ "$verdict" = ok ]
}

# fetch URL [TEXT]: prints a page, which must have this text or else any.
fetch() {
  page=$(within 3 wget -q -O - "$1") || return 1
  [ -n "$page" ] || { echo 'the page is empty'; return 1; }
  [ "$page" = "${2:-$page}" ] || { echo "another server answered: $page"; return 1; }
  echo "$page"
}

# request ADDRESS PORT SITE TEXT: prints the HTTP status. It succeeds for a page with this text, and
# for a redirect or a refusal, which no further try changes. wget would follow a redirect to any site.
request() {
  # A proxy cancels the request of a client that closes its side.
  reply=$( { printf 'GET / HTTP/1.0\r\nHost: %s\r\n\r\n' "$3"; bb sleep 2; } | within 4 nc "$1" "$2" 2>&1)
  case $reply in
    HTTP/1.?\ [1-5][0-9][0-9]*) reply=${reply#* } ;;
    *) echo "${reply:-the connection was closed}"; return 1 ;;
  esac
  echo "${reply%%[!0-9]*}"
  case $reply in 200*"$4" | 30* | 40[13]*) ;; *) return 1 ;; esac
}

# ask_arp ADDRESS OWN: succeeds if another machine answers on the interface with the address OWN.
ask_arp() {
  # shellcheck disable=SC2016 # fields of awk
  interface=$(bb ip -o addr | bb awk -v own="$2/" 'index($4, own) == 1 { print $2; exit }')
  [ -n "$interface" ] || { echo "no interface has $2"; return 1; }
  bb arping -f -c 3 -w 4 -I "$interface" -s "$2" "$1"
}

# download URL
download() { within 4 wget -q -O /dev/null "$1"; }

# dial ADDRESS PORT
dial() { bb nc -w 3 "$1" "$2" </dev/null >/dev/null; }

# addresses: prints those of this pod in one line, with their prefix lengths.
addresses() {
  list=$(bb ip -o addr) || return 1
  # shellcheck disable=SC2016 # a field of awk
  echo "$list" | bb awk '{ printf "%s ", $4 }'
}

# ask_udp NAME [SERVER]: succeeds if the answer has an address.
ask_udp() {
  answer=$(within 3 nslookup "$@" 2>&1)
  case $answer in
    *Name:*Address*) ;;
    *) echo "$answer"; return 1 ;;
  esac
}

# ask_tcp NAME SERVER TYPE: nslookup has only UDP, so this sends the bytes of a query (RFC 1035, 4.1
# and 4.2.2). The type has three octal digits. The tenth byte of the reply is the number of answers.
# shellcheck disable=SC2016,SC2059 # a field of awk, and bytes in formats
ask_tcp() {
  count=$( {
    printf "\\000\\$(printf %03o $((${#1} + 18)))"
    printf '\022\064\001\000\000\001\000\000\000\000\000\000'
    (IFS=.; for part in $1; do printf "\\$(printf %03o ${#part})%s" "$part"; done)
    printf "\\000\\000\\$3\\000\\001"
    bb sleep 1
  } | within 3 nc "$2" 53 | bb dd bs=1 count=10 2>/dev/null | bb od -An -v -tu1 | bb awk '{ print $10 }')
  [ "$count" != 0 ] || echo 'the answer has no address'
  [ "${count:-0}" -gt 0 ]
}
