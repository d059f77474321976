# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# The web server of a test pod, in an image that has /bin/busybox.

# serve FOLDER TEXT: answers / with the text, /large with 32 KiB, and /cgi-bin/peer with the client's address.
serve() {
  /bin/busybox mkdir -p "$1/cgi-bin" || return 1
  echo "$2" >"$1/index.html"
  /bin/busybox dd if=/dev/zero of="$1/large" bs=1024 count=32 2>/dev/null
  # shellcheck disable=SC2016 # the server's shell expands it
  printf '%s\n' '#!/bin/busybox sh' 'printf "Content-Type: text/plain\r\n\r\n%s\n" "$REMOTE_ADDR"' \
    >"$1/cgi-bin/peer"
  /bin/busybox chmod 755 "$1/cgi-bin/peer"
  exec /bin/busybox httpd -f -p 8080 -h "$1"
}
