# SPDX-License-Identifier: Apache-2.0
# Checks of a release's files and its install.sh, against a server on 127.0.0.1.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

site=127.0.0.1:18764
target="$work/a folder/bin"

# serve_release PACKAGES VERSION sets $server, the server's process ID. The other architecture gets a file that is no
# archive, so that a wrong choice fails.
serve_release() {
  version=$2
  files=$work/site/releases/download/v$version
  tarball=$files/kubewright-$version-linux-$(dpkg --print-architecture).tar.gz
  mkdir -p "$files"
  for architecture in amd64 arm64; do echo other >"$files/kubewright-$version-linux-$architecture.tar.gz"; done
  cp "$1"/* "$files"
  busybox httpd -f -p $site -h "$work/site" &
  # shellcheck disable=SC2034 # the caller ends it
  server=$!
}

completes_release() {
  scripts/release-files "$version" "http://$site" "$files" \
    && (cd "$files" && sha256sum --strict -c SHA256SUMS) \
    && same "$(cut -c 67- "$files/SHA256SUMS" | sort)" "$(find "$files" -type f -not -name SHA256SUMS -printf '%f\n' | sort)" \
    && within 10 curl -fsS -o "$work/install.sh" "http://$site/releases/download/v$version/install.sh"
}

# installs SHELL...
installs() {
  (umask 077 && "$@" -s "$target" <"$work/install.sh") && cmp "$work/kubewright" "$target/kubewright" \
    && same "$(find "$target" -mindepth 1 -printf '%f %m')" "kubewright 755"
}

put_former() { mkdir -p "$target" && echo former >"$target/kubewright"; }
keeps_former() { same "$(ls -A "$target") $(head -c 6 "$target/kubewright")" "kubewright former"; }

# installs_nothing TEXT SCRIPT [COMMAND...]: SCRIPT fails with TEXT, when COMMAND runs its shell.
installs_nothing() {
  message=$1 script=$2
  shift 2
  put_former && refuses 1 "$message" "$@" sh "$script" "$target" && keeps_former
}

# A trace shows every command that runs.
runs_nothing_if_cut() {
  lines=$(wc -l <"$work/install.sh") && [ "$lines" -gt 1 ] && put_former || return 1
  for count in $(seq $((lines - 1))); do
    head -n "$count" "$work/install.sh" | sh -xs "$target" 2>&1 | finds_nothing grep '^+' || return 1
  done
  keeps_former
}

check_install_script() {
  export no_proxy=127.0.0.1
  check "every file of a release has a checksum" completes_release
  check "install.sh installs the program into a new folder" installs sh
  put_former
  check "it replaces a former program, also with BusyBox" installs busybox sh
  check "it runs nothing if it was cut off" runs_nothing_if_cut
  sed -E 's/[0-9a-f]{64}//' "$work/install.sh" >"$work/unchecked.sh"
  check "it refuses to work without a checksum" installs_nothing "has no checksum" "$work/unchecked.sh"
  mkdir "$work/mac"
  printf '#!/bin/sh\necho Darwin arm64\n' >"$work/mac/uname"
  chmod +x "$work/mac/uname"
  check "it refuses another system" installs_nothing "no program for Darwin" "$work/install.sh" env "PATH=$work/mac:$PATH"
  # The archive stays valid, and the server's list agrees with it.
  gzip </dev/null >>"$tarball"
  (cd "$files" && sha256sum kubewright* >SHA256SUMS)
  check "it refuses an altered file" installs_nothing "has the checksum" "$work/install.sh"
  rm "$tarball"
  check "it reports a missing file" installs_nothing "cannot download" "$work/install.sh"
}
