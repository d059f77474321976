# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Adds the pod routes to other nodes, and removes those that are no longer wanted. Routes of other
# software stay, and Kubewright adds none that would hide them.
# 157 marks our routes in the kernel's table; no routing daemon uses this number.

start_routes() {
  await_address
  # Without the list, all routes would go.
  routes >/dev/null
  wanted=$(echo "=${services:-none} dev "; routes | sed 's/\(.*\) \(.*\)/=\1 via \2 /')
  $ip route show proto 157 | sed 's/.*/=& /' | lines_with "$wanted" -v \
    | sed 's/=\([^ ]*\).*/route del \1 proto 157/' | each_ip
  missing_routes | sed 's/\(.*\) \(.*\)/route add \1 via \2 proto 157/' | each_ip
  if lacks_services; then $ip route add "$services" dev "$(node_interface)" proto 157; fi
  check_routes >&2
}
