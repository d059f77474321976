# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Installs binaries from the cache, which a download fills if the operator does not.

# seal PATH SEAL DIGEST
seal() {
  now=$(stat -c '%s %i %y %z' "$1") || return 1
  printf '%s %s\n' "$3" "$now" >"$2.new" && mv -f "$2.new" "$2"
}

# fetch URL FILE: downloads a file. The part of the URL after # names a file in an archive.
fetch() {
  case $1 in
    *'#'*) fetch_member "${1%%'#'*}" "${1#*'#'}" "$2"; return ;;
  esac
  tries=40
  while :; do
    if command -v curl >/dev/null 2>&1; then
      curl -qfsSL --connect-timeout 10 --speed-limit 1024 --speed-time 30 -o "$2" "$1"
    else
      loudly wget -q -O "$2" "$1"
    fi
    came=$?
    case $came in
      # Name resolution, connection or transfer failed: at boot, the network may be late.
      5 | 6 | 7 | 18 | 28 | 35 | 52 | 56) ;;
      *) return "$came" ;;
    esac
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || return "$came"
    sleep 15
  done
}

# fetch_member URL NAME FILE: keeps the archive, because the next file may be in it too.
fetch_member() {
  archive=$state/tmp/archive held=''
  if [ -f "$archive.url" ]; then read -r held <"$archive.url"; fi
  if [ "$held" != "$1" ]; then
    rm -f "$archive.url" || return 1
    fetch "$1" "$archive" && printf '%s\n' "$1" >"$archive.url" || return 1
  fi
  tar -xzOf "$archive" "$2" >"$3" && return
  rm -f "$archive" "$archive.url"
  return 1
}

# cached FILE DIGEST URL-OR-DASH PATH: puts FILE into the cache if it is missing, as a copy of PATH
# or from the URL.
cached() {
  [ ! -f "$1" ] || return 0
  if [ -f "$4" ] && [ ! -L "$4" ]; then
    sum=$(sha256 <"$4") || return 1
    if [ "${sum%% *}" = "$2" ]; then
      cp "$4" "$1.new" && { sync -d "$1.new" 2>/dev/null || sync; } && mv -f "$1.new" "$1" && return
      rm -f "$1.new"
      return 1
    fi
  fi
  if [ "$3" = - ]; then
    refuse "$1 is missing: run the command again to upload it"
    return 1
  fi
  fetch "$3" "$1.new" || { rm -f "$1.new"; return 1; }
  sum=$(sha256 <"$1.new") || return 1
  if [ "${sum%% *}" != "$2" ]; then
    rm -f "$1.new" "$state/tmp/archive.url"
    refuse "$3 has the SHA-256 digest ${sum%% *} instead of $2"
    return 1
  fi
  sync -d "$1.new" 2>/dev/null || sync
  mv -f "$1.new" "$1"
}

# take_cached FILE SIZE link|copy: gives $temp the contents of FILE, which were verified before.
take_cached() {
  if [ "$(wc -c <"$1")" -ne "$2" ]; then
    rm -f "$1"
    refuse "$1 was damaged: run the command again to upload it"
    return 1
  fi
  if [ "$3" = link ] && ln "$1" "$temp" 2>/dev/null; then return 0; fi
  cat "$1" >"$temp" || { rm -f "$temp"; return 1; }
}
