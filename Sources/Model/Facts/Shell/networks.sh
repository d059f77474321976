# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints all addresses, routes and name servers of the host, and changes nothing.

addresses=$(ip -o addr show) || exit 1
echo 'kubewright-networks 1'
printf '%s\n' "$addresses" | sed 's/^/address /'
# VPNs keep their routes in tables of their own.
ip -4 -o route show table all | sed 's/^/route4 /'
ip -6 -o route show table all 2>/dev/null | sed 's/^/route6 /'
for file in /etc/resolv.conf /run/systemd/resolve/resolv.conf; do
  [ ! -r "$file" ] || awk '$1 == "nameserver" { print "name-server", $2 }' "$file"
done
echo end
