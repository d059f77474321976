#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes this host a Kubernetes worker: fetches kubewright and runs `kubewright up` for the spec of the user data.
# cloud-init runs it at every boot; its output is in /var/log/cloud-init-output.log.
set -u
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
folder=/var/lib/kubewright/boot
# cloud-init sets no HOME.
HOME=/root XDG_CACHE_HOME=$folder/cache
export PATH HOME XDG_CACHE_HOME
umask 077

say() { printf 'kubewright: %s\n' "$1" >&2; }

stop() {
  say "$1"
  exit 1
}

# digest FILE: prints its SHA-256 digest.
digest() {
  sum=$(sha256sum "$1") && printf '%s\n' "${sum%% *}"
}

# fetch URL DIGEST FILE: tries again for five minutes, because the network can be late.
fetch() {
  command -v curl >/dev/null 2>&1 || stop "cannot fetch $1: this host has no curl; install it in the image"
  left=20
  until curl -q -fsSL --connect-timeout 10 --speed-limit 1024 --speed-time 30 -o "$3.new" "$1"; do
    left=$((left - 1))
    [ "$left" -gt 0 ] || stop "cannot fetch $1; check that this host can reach it, then reboot"
    say "cannot fetch $1 yet; trying again in 15 s"
    sleep 15
  done
  found=$(digest "$3.new") || exit 1
  if [ "$found" != "$2" ]; then
    rm -f "$3.new"
    stop "$1 has the SHA-256 digest $found instead of $2; render the user data again, or restore the file"
  fi
  sync -d "$3.new" 2>/dev/null || sync
  chmod 0700 "$3.new" && mv -f "$3.new" "$3" || exit 1
}

# The path of the program in the image, or its URL and digest.
read -r place wanted <"$folder/program" || stop "cannot read $folder/program"
program=$place
case $place in
  /*) [ -x "$program" ] || stop "the image has no program $program" ;;
  *)
    program=$folder/kubewright
    if [ ! -f "$program" ] || [ "$(digest "$program")" != "$wanted" ]; then
      fetch "$place" "$wanted" "$program"
    fi
    ;;
esac

tries=3
while :; do
  "$program" up --yes --no-verify --timeout 300 -f "$folder/cluster.yaml"
  code=$?
  tries=$((tries - 1))
  # 1 is a failure that can pass, such as a network that is late. Other codes stay the same.
  if [ "$code" -ne 1 ] || [ "$tries" -eq 0 ]; then break; fi
  say "trying again in 15 s"
  sleep 15
done
[ "$code" -eq 0 ] || say "this host is not ready (exit code $code); reboot it to try again, or run $0"
exit "$code"
