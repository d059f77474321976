# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prepares a new root file system in the working directory for the lab: see RootFileSystem.

set -eu
rm -rf usr/share/info/* usr/share/lintian usr/share/locale/* usr/share/man/* \
  var/cache/apt/* var/cache/debconf/*-old var/lib/apt/lists/* var/log/*.log var/log/apt/*
find usr/share/doc -type f ! -name copyright -delete
find usr/share/doc -type l -delete
find usr/share/doc -type d -empty -delete
rm -f etc/ssh/ssh_host_* etc/hostname etc/resolv.conf etc/dpkg/dpkg.cfg.d/lab-build
: > etc/machine-id
# The kubelet hands this file to pods and stops where there is none.
: > etc/resolv.conf
# pam_env complains at every login without it.
: > etc/default/locale
mkdir -p usr/lib/modules

cat > etc/ssh/sshd_config.d/lab.conf <<'END'
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin prohibit-password
END

# systemd-nspawn makes these read-only, and a machine of one's own has them writable: the kubelet
# sets vm.overcommit_memory, and makes groups in every version 1 hierarchy.
cat > usr/local/sbin/lab-kernel <<'END'
#!/bin/sh
mount -o remount,rw /proc/sys
while read -r _ where type _; do
  [ "$type" != cgroup ] || mount -o remount,bind,rw "$where"
done </proc/self/mounts
END
chmod 0755 usr/local/sbin/lab-kernel
cat > etc/systemd/system/lab-kernel.service <<'END'
[Unit]
Description=Kernel settings and control groups as writable as on a machine of one's own
DefaultDependencies=no
Before=sysinit.target systemd-sysctl.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/lab-kernel
[Install]
WantedBy=sysinit.target
END
mkdir -p etc/systemd/system/sysinit.target.wants
ln -sf ../lab-kernel.service etc/systemd/system/sysinit.target.wants/lab-kernel.service
# What has no business in a machine without a console, a network or a disk of its own.
for unit in apt-daily.timer apt-daily-upgrade.timer console-getty.service dpkg-db-backup.timer \
  e2scrub_all.timer e2scrub_reap.service getty.target haproxy.service \
  systemd-timesyncd.service; do
  ln -sf /dev/null "etc/systemd/system/$unit"
done
