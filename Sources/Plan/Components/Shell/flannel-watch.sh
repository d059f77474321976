# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Restarts flanneld if the node's interface has been made again, as by a restart of a VPN.
#   record ADDRESS FILE  notes the interface with which flanneld starts
#   check ADDRESS FILE   restarts flanneld if another interface has the address now

set -eu
PATH=$PATH:/usr/sbin:/sbin

# The kernel gives each new interface another index.
index=$(ip -o address show to "$2" | sed 's/:.*//; q')
case $1 in
  record)
    mkdir -p "${3%/*}"
    echo "$index" >"$3"
    ;;
  check)
    # Without the address, flanneld could not start.
    if [ -n "$index" ] && [ -s "$3" ] && [ "$index" != "$(cat "$3")" ]; then
      echo "restarting flanneld, because the interface of $2 is new"
      systemctl --no-block try-restart flanneld.service
    fi
    ;;
esac
