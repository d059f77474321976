# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -s ROOT PACKAGE...: installs packages from the repository ROOT/lab-packages, and removes it. It needs a mount
# namespace of its own.

set -eu
cd "$1"
shift
mount -t proc proc proc
# No service may start on this machine.
printf '#!/bin/sh\nexit 101\n' >usr/sbin/policy-rc.d
chmod 0755 usr/sbin/policy-rc.d
echo 'deb [trusted=yes] file:/lab-packages ./' >lab-packages/sources.list

apt_get() {
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive chroot . apt-get -qq \
    -o Dir::Etc::SourceList=/lab-packages/sources.list -o Dir::Etc::SourceParts=/dev/null \
    -o APT::Sandbox::User=root -o Dpkg::Use-Pty=0 "$@" </dev/null >&2
}
apt_get update
apt_get install --no-install-recommends "$@"
rm -r lab-packages usr/sbin/policy-rc.d
