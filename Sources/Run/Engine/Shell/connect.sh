# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Tries TCP connections from this host.

# connection ADDRESS:PORT: prints a case of Connection.
connection() {
  address=$(echo "${1%:*}" | tr -d '[]')
  if command -v bash >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1; then
    # shellcheck disable=SC2016 # bash expands it
    error=$(LC_ALL=C timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$address" "${1##*:}" 2>&1) && echo open && return
    [ $? != 124 ] || { echo silent && return; }
  elif command -v curl >/dev/null 2>&1; then
    # curl sends its request only if it has a connection. The server need not speak HTTP.
    error=$(LC_ALL=C curl -q -gsvI -m 3 --noproxy '*' -o /dev/null -w 'sent=%{size_request};' "http://$1/" 2>&1 || echo "exit=$?;")
    case $error in
      *sent=[1-9]*) echo open && return ;;
      *'exit=28;') echo silent && return ;;
    esac
  else
    echo unknown && return
  fi
  # Without a route, the kernel gives up before a rule can translate the address of a service.
  if command -v ip >/dev/null 2>&1 && ! ip route get "$address" >/dev/null; then
    echo unrouted && return
  fi
  # Neither tool shows errno. These are the C library's names of EHOSTUNREACH, ENETUNREACH, EACCES and EPERM.
  case $error in
    *Network*unreachable*) echo unrouted ;;
    *'No route to host'* | *unreachable* | *'Permission denied'* | *'not permitted'*) echo rejected ;;
    *) echo closed ;;
  esac
}

# connections ADDRESS:PORT...: prints a line with each argument and its result.
connections() {
  for target; do
    echo "$target $(connection "$target" 2>/dev/null </dev/null)" &
  done
  wait
}
