# SPDX-License-Identifier: Apache-2.0
# Checks of a release's files and its install.sh, against a server on 127.0.0.1.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

site=127.0.0.1:18764
target="$work/a folder/bin"

# pack_for_mac ARCHITECTURE writes an archive with the layout of scripts/package-macos. Like the real binary on macOS 15,
# its fake runs only beside its library.
pack_for_mac() {
  name=kubewright-$version-darwin-$1
  mkdir -p "$work/$name/bin" "$work/$name/share"
  # shellcheck disable=SC2016 # the fake expands it
  printf '#!/bin/sh\ncat "${0%%/*}/libswiftCompatibilitySpan.dylib"\n' >"$work/$name/bin/kubewright"
  echo "darwin-$1" >"$work/$name/bin/libswiftCompatibilitySpan.dylib"
  tar --owner 501 -czf "$files/$name.tar.gz" -C "$work" "$name"
}

# fake_system 'SYSTEM MACHINE' fills $work/system with a fake uname, and with tools that every Mac has.
fake_system() {
  mkdir -p "$work/system"
  printf '#!/bin/sh\necho %s\n' "$1" >"$work/system/uname"
  chmod +x "$work/system/uname"
  for tool in sh cat chmod curl gzip mkdir mktemp mv rm shasum tar; do
    ln -sf "$(command -v $tool)" "$work/system" || return 1
  done
}

# serve_release PACKAGES VERSION sets $server, the server's process ID. The other Linux architecture gets a file that
# is no archive, so that a wrong choice fails.
serve_release() {
  version=$2
  files=$work/site/releases/download/v$version
  tarball=$files/kubewright-$version-linux-$(dpkg --print-architecture).tar.gz
  mkdir -p "$files"
  for architecture in amd64 arm64; do
    echo other >"$files/kubewright-$version-linux-$architecture.tar.gz"
    pack_for_mac $architecture
  done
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

# installs_on_mac MACHINE ARCHITECTURE
installs_on_mac() {
  fake_system "Darwin $1" && env "PATH=$work/system" sh "$work/install.sh" "$work/mac $1" \
    && same "$("$work/mac $1/kubewright")" "darwin-$2" \
    && same "$(find "$work/mac $1" -mindepth 1 -printf '%f %m %U\n' | sort | xargs)" \
      "kubewright 755 $(id -u) libswiftCompatibilitySpan.dylib 755 $(id -u)"
}

formula_names_archives() {
  awk -F '"' '/^  on_/ { os = $0 } /^    on_/ { cpu = $0 } /^ *url / { url = $2 } /^ *sha256 / { print os, cpu, url, $2 }' \
    "$files/kubewright.rb" | tr -s ' ' >"$work/formula"
  for row in macos:darwin:intel:amd64 macos:darwin:arm:arm64 linux:linux:intel:amd64 linux:linux:arm:arm64; do
    echo "$row" | tr : ' ' | {
      read -r os system cpu architecture
      file=kubewright-$version-$system-$architecture.tar.gz
      echo " on_$os do on_$cpu do http://$site/releases/download/v$version/$file $(sha256sum <"$files/$file" | cut -c 1-64)"
    }
  done | same_files "$work/formula" -
}

needs_mac_archives() {
  mkdir "$work/linux-only" && cp "$files"/*-linux-* "$work/linux-only" \
    && refuses 1 "darwin-amd64.tar.gz is missing" scripts/release-files "$version" "http://$site" "$work/linux-only"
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
  check "a release needs the archives for Macs" needs_mac_archives
  check "the formula names each platform's archive and its checksum" formula_names_archives
  check "install.sh installs the binary into a new directory" installs sh
  put_former
  check "install.sh replaces a previous binary, also with BusyBox" installs busybox sh
  check "it runs nothing if it was cut off" runs_nothing_if_cut
  sed -E 's/[0-9a-f]{64}//' "$work/install.sh" >"$work/unchecked.sh"
  check "it refuses to work without a checksum" installs_nothing "has no checksum" "$work/unchecked.sh"
  check "it installs the binary and its library on a fake Intel Mac" installs_on_mac x86_64 amd64
  check "it installs them on a fake Mac with Apple silicon" installs_on_mac arm64 arm64
  gzip </dev/null >>"$files/kubewright-$version-darwin-arm64.tar.gz"
  check "it refuses an altered file there" installs_nothing "has the checksum" "$work/install.sh" env "PATH=$work/system"
  fake_system 'FreeBSD amd64'
  check "it refuses another system" installs_nothing "no binary for FreeBSD" "$work/install.sh" env "PATH=$work/system"
  # The archive stays valid, and the server's list agrees with it.
  gzip </dev/null >>"$tarball"
  (cd "$files" && sha256sum kubewright* >SHA256SUMS)
  check "it refuses an altered file" installs_nothing "has the checksum" "$work/install.sh"
  rm "$tarball"
  check "it reports a missing file" installs_nothing "cannot download" "$work/install.sh"
}
