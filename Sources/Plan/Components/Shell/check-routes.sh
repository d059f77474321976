# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Fails if a route is missing. A route from other software is as good as ours.

check_routes() {
  missing=$(missing_routes)
  ! lacks_services || missing="$missing $services"
  [ -n "$missing" ] || return 0
  missing=${missing# }
  echo "no route to ${missing%% *}"
  return 1
}

# missing_routes: prints the lines `SUBNET NODE` that need a route.
missing_routes() {
  present=$(echo none; $ip route show | sed 's/\([^ ]*\).*/=\1 /')
  routes | sed 's/^/=/' | lines_with "$present" -v | sed 's/=//' | neighbours
}

# lacks_services: the kernel looks for a route before kube-proxy's rules replace the address of a
# service. Any route will do, but a host without a default route has none.
lacks_services() {
  [ -n "$services" ] && ! $ip route get "${services%/*}" >/dev/null 2>&1 \
    && [ -z "$($ip route show "$services")" ] && [ -n "$(node_interface)" ]
}

node_interface() {
  $ip -o addr show up | grep -F " $node/" | { read -r _ name _ || :; echo "$name"; }
}

# neighbours: prints those lines `SUBNET NODE` whose node is on the same link. Behind a router, whoever
# routes between the nodes routes to the pods too.
neighbours() {
  lines=$(cat)
  near=$(echo none; echo "$lines" | sed 's/.* /route get /' | each_ip | sed -n 's/^\([0-9a-f.:]*\)\( from ::\)\{0,1\} dev .*/ \1=/p')
  echo "$lines" | sed 's/$/=/' | lines_with "$near" | sed 's/=$//'
}

# lines_with PATTERNS [-v]: prints the lines that contain one of the patterns, or with -v none.
lines_with() {
  # shellcheck disable=SC2086 # no option
  grep ${2-} -F -f /dev/fd/3 3<<EOF || :
$1
EOF
}

# each_ip: runs `ip` with each line. Before 4.2, it ends a batch after the first answer or error.
each_ip() {
  if [ "$(printf 'route get 127.0.0.1\nroute get 127.0.0.1\n' | ip -force -batch - 2>/dev/null | grep -c 127.0.0.1)" -ge 2 ]; then
    $ip -force -batch - || :
  else
    # shellcheck disable=SC2086 # words
    while read -r words; do $ip $words </dev/null || :; done
  fi 2>/dev/null
}
