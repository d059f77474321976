# SPDX-License-Identifier: Apache-2.0
# Ubuntu 16.04 in a container without a network. It is too old for `kubewright lab`, whose settings its sshd lacks.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

root=$work/root
group=kubewright-old-$$
container=

# mount_old_host mounts the system at $root. The file system stays in the cache, without our changes.
mount_old_host() {
  clean=$KUBEWRIGHT_CACHE/ubuntu/xenial
  if [ ! -d "$clean" ]; then
    rm -rf --one-file-system "$clean.part"
    mkdir -p "$clean.part"
    make_old_host "$clean.part" >"$work/debootstrap.log" 2>&1 || { tail "$work/debootstrap.log"; return 1; }
    mv "$clean.part" "$clean"
  fi
  mkdir "$root" "$work/upper" "$work/overlay"
  mount -t overlay overlay -o "lowerdir=$clean,upperdir=$work/upper,workdir=$work/overlay" "$root"
  # As on CentOS.
  ln -sf bash "$root/bin/sh"
  for name in haproxy console-getty ondemand; do ln -s /dev/null "$root/etc/systemd/system/$name.service"; done
}

make_old_host() {
  install_ubuntu_keyring \
    && cat /usr/share/keyrings/ubuntu-archive-keyring.gpg /usr/share/keyrings/ubuntu-archive-removed-keys.gpg >"$work/ubuntu.gpg" \
    && unshare --mount --pid --fork --mount-proc debootstrap --variant=minbase --components=main,universe \
      --keyring="$work/ubuntu.gpg" --include=systemd,systemd-sysv,dbus,iproute2,iptables,procps,curl xenial "$1" \
    && printf '#!/bin/sh\nexit 101\n' >"$1/usr/sbin/policy-rc.d" && chmod +x "$1/usr/sbin/policy-rc.d" \
    && unshare --mount --pid --fork --mount-proc="$1/proc" chroot "$1" sh -c 'apt-get update -qq &&
      DEBIAN_FRONTEND=noninteractive apt-get -y -qq -o Dpkg::Options::=--force-unsafe-io --no-install-recommends \
        install yum haproxy firewalld'
}

boot_old_host() {
  # shellcheck disable=SC2016 # the inner shell's variables
  sh -ec 'for base in /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
      if [ -d $base ]; then mkdir "$base/$0"; echo 0 >"$base/$0/cgroup.procs"; fi
    done
    exec "$@"' "$group" systemd-nspawn --quiet --register=no --keep-unit --boot \
    --machine="old-$$" --directory="$root" --private-network --resolv-conf=off --timezone=off --link-journal=no \
    </dev/null >"$work/boot.log" 2>&1 &
  container=$!
  within 120 old systemctl -q is-active multi-user.target 2>/dev/null || { tail "$work/boot.log"; return 1; }
}

# old COMMAND... runs COMMAND on the host.
old() {
  init=$(pgrep -x -P "$container" systemd) \
    && nsenter --target "$init" --all env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"
}

remove_old_host() {
  if [ -n "$container" ]; then
    kill "$container" || :
    wait "$container" || :
    container=
    find /sys/fs/cgroup/*/"$group" -depth -type d -exec rmdir {} \; || :
  fi
  umount "$root" 2>/dev/null || :
}
