# SPDX-License-Identifier: Apache-2.0
# A worker with settings that have broken other installers, and that must work. Source this file after checks.sh.
# shellcheck shell=sh

# make_unusual HOST, before the first `up`: capital letters in its name, no localhost, umask 077 for login shells,
# noexec on /var/lib and /tmp, and the kubelet's directory behind a link. The mounts last until the host reboots.
make_unusual() {
  on "$1" sh -ec 'hostname "My-Server-$(hostname)"
    hosts=$(grep -v localhost /etc/hosts || :)
    echo "$hosts" >/etc/hosts
    sed -i "1i umask 077" /root/.bashrc
    mount -o remount,bind,noexec /var/lib
    mount -t tmpfs -o noexec tmpfs /tmp
    mkdir -p /var/lib/disk/kubelet
    ln -s disk/kubelet /var/lib/kubelet'
}

# check_unusual HOST, after `up`: the host is a ready node under its name in the spec, and has kept those settings.
check_unusual() {
  api GET "/api/v1/nodes/$1" | satisfies '.status.conditions[] | select(.type == "Ready") | .status == "True"' || return 1
  on "$1" sh -exc 'hostname | grep ^My-Server-
    [ "$(umask)" = 0077 ]
    grep " /var/lib .*noexec" /proc/self/mounts
    [ -L /var/lib/kubelet ]
    [ -f /var/lib/disk/kubelet/config.yaml ]
    [ "$(stat -c %a /opt/cni /etc/cni /etc/kubernetes | sort -u)" = 755 ]'
}
