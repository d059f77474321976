# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prepares a new root file system in the working directory for virtual machines.

set -eu
rm -rf var/cache/apt/archives/*.deb var/lib/apt/lists/* usr/share/locale/* usr/share/man/*
rm -f etc/ssh/ssh_host_* etc/dpkg/dpkg.cfg.d/lab-build
for file in vmlinuz initrd.img; do
  rm -f "boot/$file"
  set -- "boot/$file"-*
  ln -s "${1#boot/}" "boot/$file"
done
ln -sf ../run/systemd/resolve/stub-resolv.conf etc/resolv.conf

# The first boot would compile a hundred profiles, all for programs that are not installed.
find etc/apparmor.d -maxdepth 1 -type f -delete
# The same goes for the caches of libraries, hardware and messages, which are up to date.
touch etc/.updated var/.updated

# No name server or time server can be reached, and attempts would keep the processor busy.
mkdir -p etc/systemd/resolved.conf.d etc/systemd/timesyncd.conf.d
printf '[Resolve]\nFallbackDNS=\nLLMNR=no\nMulticastDNS=no\n' >etc/systemd/resolved.conf.d/lab.conf
printf '[Time]\nFallbackNTP=\n' >etc/systemd/timesyncd.conf.d/lab.conf

# udev may take longer than the usual 90 s to find the disks of an emulated machine.
mkdir -p etc/systemd/system.conf.d
printf '[Manager]\nDefaultDeviceTimeoutSec=600\n' >etc/systemd/system.conf.d/lab.conf

ln -sf /usr/lib/systemd/system/systemd-networkd.service etc/systemd/system/multi-user.target.wants/
for unit in apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer getty.target; do
  ln -sf /dev/null "etc/systemd/system/$unit"
done
