# shellcheck shell=sh disable=SC2154 # the caller sets $cache
# SPDX-License-Identifier: Apache-2.0
# Fills the cache of binaries, by downloads or from uploaded pieces. A file's parts have its digest and an ending.

# measure FILE: sets $sum to the file's digest.
measure() {
  # OpenSSL uses the processor's SHA instructions, and is three times as fast as sha256sum.
  sum=$(openssl dgst -sha256 -r <"$1" 2>/dev/null) || sum=$(sha256 <"$1") || return 1
  sum=${sum%% *}
}

# verify FILE DIGEST: removes the file, and returns 3, unless it has this digest.
verify() {
  if measure "$1" && [ "$sum" = "$2" ]; then return 0; fi
  rm -f "$1"
  return 3
}

# store FILE DIGEST: moves a file into the cache.
store() {
  chmod 0600 "$1" && { sync -d "$1" 2>/dev/null || sync; } && mv -f "$1" "$cache/$2" || return 1
  rm -f "$cache/$2".*
}

# accept FILE DIGEST: stores a file if it has this digest, and prints the digest.
accept() { verify "$1" "$2" && store "$1" "$2" && echo "$2"; }

# accept_member FILE KEY: stores a member of a verified archive, and records its digest for later plans.
accept_member() {
  seals=${cache%/*}/seals
  measure "$1" && store "$1" "$sum" && mkdir -p "$seals" && echo "$sum" >"$seals/member-$2" || return 1
  echo "unpacked $2 $sum $(head -c 20 "$cache/$sum" | hex) $(size_of "$cache/$sum")"
}

size_of() { stat -c %s "$1" 2>/dev/null || echo 0; }

# transfer URL FILE: continues a download for as long as attempts bring more bytes.
transfer() {
  while :; do
    before=$(size_of "$2")
    if command -v curl >/dev/null 2>&1; then
      curl -qfsgL --connect-timeout 5 --speed-limit 16000 --speed-time 15 -C - -o "$2" "$1"
      code=$? tool=curl
    else
      wget -q -T 15 -t 1 -c -O "$2" "$1" 2>/dev/null
      code=$? tool=wget
    fi
    case $tool$code in
      curl0 | wget0) return 0 ;;
      # The server cannot continue a file.
      curl33) rm -f "$2"; [ "$before" = 0 ] || continue ;;
      # A slow site is no better than an upload.
      curl28) ;;
      *) [ "$(size_of "$2")" -le "$before" ] || continue ;;
    esac
    echo "failed $tool $code"
    return 1
  done
}

# download URL ARCHIVE-DIGEST-OR-DASH NAME MEMBER-OR-DASH [NAME MEMBER]...: gets a binary, or some of an archive. With
# the archive's digest, a name is a member's key. Without it, a name is the digest that the binary must have.
download() (
  url=$1 published=$2 part=$cache/$3.$$.download
  shift 2
  if [ "$2" != - ]; then
    for tool in tar gzip; do
      command -v "$tool" >/dev/null 2>&1 || { echo "failed $tool"; exit 1; }
    done
  fi
  # The download of an interrupted run may still write to its file.
  for former in "$cache/$1".*.download; do
    [ ! -f "$former" ] || { cp "$former" "$part.new" && rm -f "$former" && mv "$part.new" "$part"; }
  done
  transfer "$url" "$part" || exit
  if [ "$2" = - ]; then
    accept "$part" "$1" || echo "failed digest"
    exit
  fi
  [ "$published" = - ] || verify "$part" "$published" || { echo "failed digest"; exit 1; }
  archive=$cache/archive.$1.$$
  gzip -dc <"$part" >"$archive" 2>/dev/null || rm -f "$archive"
  rm -f "$part"
  while [ $# -gt 0 ]; do
    member=$cache/$1.$$.member
    if ! tar -xOf "$archive" "$2" >"$member" 2>/dev/null; then
      echo "failed unpack"
    elif [ "$published" = - ]; then
      accept "$member" "$1" || echo "failed digest"
    else
      accept_member "$member" "$1" || echo "failed unpack"
    fi
    rm -f "$member"
    shift 2
  done
  rm -f "$archive"
)

# show_progress: prints how many bytes the running downloads have, every second.
show_progress() {
  while sleep 1 >/dev/null 2>&1; do
    bytes=0
    for size in $(stat -c %s "$cache"/*.$$.download 2>/dev/null); do bytes=$((bytes + size)); done
    echo "bytes $bytes" || return
  done
}

# list_pieces: prints the names in the cache, and whether the host can decompress.
list_pieces() {
  ls "$cache" 2>/dev/null
  ! command -v gzip >/dev/null 2>&1 || echo gzip
}

# join_pieces DIGEST gzip|none PIECE...: makes a binary of the pieces that were uploaded.
join_pieces() {
  digest=$1 packing=$2 part=$1.$$.joined
  shift 2
  cd "$cache" || return 1
  if [ "$packing" = gzip ]; then cat "$@" | gzip -dc >"$part"; else cat "$@" >"$part"; fi \
    || { rm -f "$part"; return 1; }
  accept "$part" "$digest" && return
  code=$?
  rm -f "$@"
  return "$code"
}
