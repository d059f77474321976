# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Keeps packets for pods off the default route while the tunnel's own route is missing.

start_fallback() { $ip route replace unreachable "$pods" metric 65535; }

check_fallback() {
  $ip route show "$pods" | grep -q '^unreachable ' || { echo "no fallback route for $pods"; return 1; }
}

stop_fallback() { $ip route del unreachable "$pods" metric 65535 2>/dev/null || :; }
