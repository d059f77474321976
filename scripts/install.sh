#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Installs Kubewright @VERSION@ on Linux, if the download has the checksum that is written below.
# Usage: sh install.sh [FOLDER]; the default is /usr/local/bin.

# The shell runs nothing before it has read the closing brace, so a script that was cut off does nothing.
{
  set -eu
  folder=${1:-/usr/local/bin}

  fail() {
    echo "install.sh: $*" >&2
    exit 1
  }

  case $folder in -*) fail "usage: sh install.sh [FOLDER]" ;; esac
  case $(uname -sm) in
    'Linux x86_64') architecture=amd64 wanted='@AMD64@' ;;
    'Linux aarch64') architecture=arm64 wanted='@ARM64@' ;;
    *) fail "there is no program for $(uname -sm); build it: @REPOSITORY@/blob/v@VERSION@/docs/install.md" ;;
  esac
  [ ${#wanted} = 64 ] || fail "this script has no checksum for $architecture; use the install.sh of a release"
  for tool in curl sha256sum tar gzip; do
    command -v $tool >/dev/null || fail "$tool is missing; install it"
  done

  # Beside the program, so that one rename replaces it.
  work=$(mkdir -p "$folder" && mktemp -d "$folder/.kubewright-XXXXXX") \
    || fail "cannot write to '$folder'; use sudo, or name another folder"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM

  name=kubewright-@VERSION@-linux-$architecture
  url=@REPOSITORY@/releases/download/v@VERSION@/$name.tar.gz
  curl -fsSL --connect-timeout 30 --speed-time 60 "$url" >"$work/archive" \
    || fail "cannot download $url; check the network, and try again"
  found=$(sha256sum <"$work/archive")
  [ "${found%% *}" = "$wanted" ] \
    || fail "$url has the checksum ${found%% *}, not $wanted; nothing was installed; report it if it happens again"

  tar -xzOf - "$name/bin/kubewright" <"$work/archive" >"$work/kubewright"
  chmod 0755 "$work/kubewright"
  version=$("$work/kubewright" --version) || fail "the program does not run in '$folder'; nothing was installed"
  mv -f "$work/kubewright" "$folder/"
  echo "installed Kubewright $version as $folder/kubewright"
}
