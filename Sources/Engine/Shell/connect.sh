# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Tries TCP connections from this host.

# connection ADDRESS:PORT: prints `open`, `closed`, `silent` after a timeout, or `unknown` if this host cannot try it.
connection() {
  address=$(echo "${1%:*}" | tr -d '[]')
  if command -v bash >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1; then
    # shellcheck disable=SC2016 # bash expands it
    timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$address" "${1##*:}" && echo open && return
    [ $? != 124 ] || { echo silent && return; }
  elif command -v curl >/dev/null 2>&1; then
    # curl sends its request only if it has a connection. The server need not speak HTTP.
    case $(curl -q -gsI -m 3 --noproxy '*' -o /dev/null -w '%{size_request}' "http://$1/" || echo " $?") in
      [1-9]*) echo open && return ;;
      '0 28') echo silent && return ;;
    esac
  else
    echo unknown && return
  fi
  # Without a route, the kernel gives up before a rule can translate the address of a service.
  if command -v ip >/dev/null 2>&1 && ! ip route get "$address" >/dev/null; then
    echo unknown
  else
    echo closed
  fi
}

# connections ADDRESS:PORT...: prints a line with each argument and its result.
connections() {
  for target; do
    echo "$target $(connection "$target" 2>/dev/null </dev/null)" &
  done
  wait
}
