# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes all pod routes.

stop_routes() {
  # The ip of BusyBox shows all routes, and the kernel refuses to delete the others.
  $ip route show proto 157 | sed 's/\([^ ]*\).*/route del \1 proto 157/' | each_ip
}
