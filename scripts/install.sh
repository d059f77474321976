#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Installs Kubewright @VERSION@ on Linux or macOS, if the download has the checksum that is written below.
# Usage: sh install.sh [DIRECTORY]; the default is /usr/local/bin.

# The shell runs nothing before it has read the closing brace, so a script that was cut off does nothing.
{
  set -eu
  folder=${1:-/usr/local/bin}

  fail() {
    echo "install.sh: $*" >&2
    exit 1
  }

  case $folder in -*) fail "usage: sh install.sh [DIRECTORY]" ;; esac
  case $(uname -sm) in
    'Linux x86_64') platform=linux-amd64 wanted='@linux-amd64@' ;;
    'Linux aarch64') platform=linux-arm64 wanted='@linux-arm64@' ;;
    'Darwin x86_64') platform=darwin-amd64 wanted='@darwin-amd64@' ;;
    'Darwin arm64') platform=darwin-arm64 wanted='@darwin-arm64@' ;;
    *) fail "there is no binary for $(uname -sm); build it: @REPOSITORY@/blob/v@VERSION@/docs/install.md" ;;
  esac
  [ ${#wanted} = 64 ] || fail "this script has no checksum for $platform; use the install.sh of a release"
  case $platform in darwin-*) sha256='shasum -a 256' ;; *) sha256=sha256sum ;; esac
  for tool in curl ${sha256%% *} tar gzip; do
    command -v "$tool" >/dev/null || fail "$tool is missing; install it"
  done

  # Beside the binary, so that one rename replaces it.
  work=$(mkdir -p "$folder" && mktemp -d "$folder/.kubewright-XXXXXX") \
    || fail "cannot write to '$folder'; use sudo, or name another directory"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM

  name=kubewright-@VERSION@-$platform
  url=@REPOSITORY@/releases/download/v@VERSION@/$name.tar.gz
  curl -fsSL --connect-timeout 30 --speed-time 60 "$url" >"$work/archive" \
    || fail "cannot download $url; check the network, and try again"
  found=$($sha256 <"$work/archive")
  [ "${found%% *}" = "$wanted" ] \
    || fail "$url has the checksum ${found%% *}, not $wanted; nothing was installed; report it if it happens again"

  # For a Mac, bin also has the Swift libraries that macOS 15 lacks. With -o, root does not take the archive's owner.
  tar -xzof - -C "$work" "$name/bin" <"$work/archive"
  chmod 0755 "$work/$name"/bin/*
  version=$("$work/$name/bin/kubewright" --version) || fail "the binary does not run in '$folder'; nothing was installed"
  mv -f "$work/$name"/bin/* "$folder/"
  echo "installed Kubewright $version as $folder/kubewright"
}
