# shellcheck shell=sh disable=SC2154,SC2317 # MachineScripts sets these variables
# SPDX-License-Identifier: Apache-2.0
# Mounts the disk of a machine, and boots it again whenever it reboots.

# Hide what systemd-nspawn and ip write to /run from the outer system.
mkdir -p /run/systemd/nspawn
mount -t tmpfs -o mode=0755 tmpfs /run/systemd/nspawn
mount -t tmpfs -o mode=0755 tmpfs /run/netns

# With discard, the outer system gets the space of deleted files back.
mount_disk() { [ ! -e var-lib.img ] || mount -o loop,noinit_itable,discard var-lib.img var-lib; }
mount_disk

# attach SOURCE TARGET [ro]: mounts a file or directory of the outer system in the machine.
attach() {
  if [ -d "$1" ]; then
    mkdir -p "root$2"
  else
    mkdir -p "root${2%/*}"
    [ -e "root$2" ] || : >"root$2"
  fi
  mount --bind "$1" "root$2"
  [ -z "${3:-}" ] || mount -o remount,bind,ro "root$2"
}
assemble() {
  while mountpoint -q root; do umount -R root; done
  reset_disk
  # As on a real machine, a boot ends the read-only state that follows a disk error.
  [ ! -e var-lib.img ] || touch -c var-lib || { umount var-lib && mount_disk; }
  mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work root
  [ ! -d var-lib ] || attach var-lib /var/lib
  if [ -d /lib/modules ]; then attach /lib/modules /usr/lib/modules ro; fi
  attach_more
  if [ -e "root/$runc" ] && ! (echo -1 >/proc/self/oom_score_adj) 2>/dev/null
  then
    ln -sf "/$runc" root/usr/local/sbin/runc
  fi
}

# plug PORT BRIDGE INTERFACE MAC [ADDRESS]
plug() {
  ip link delete dev "$1" 2>/dev/null || :
  ip link add name "$1" type veth peer name "$3" address "$4" netns machine
  ip link set dev "$1" master "$2"
  [ -e "cut-$3" ] || ip link set dev "$1" up
  [ -z "${5:-}" ] || ip -n machine address add "$5" dev "$3"
  ip -n machine link set dev "$3" up
}

# run_sshd: runs nothing but sshd, in namespaces that this script and ip have made.
run_sshd() {
  mount -t proc proc root/proc
  mount --rbind /dev root/dev
  mount -t tmpfs -o mode=0755 tmpfs root/run
  mkdir -p root/run/sshd root/run/systemd/system root/run/containerd
  [ ! -e root/usr/local/libexec/lab-isolate ] || chroot root /usr/local/libexec/lab-isolate
  # As in other machines of the lab, nobody sets the clock there.
  echo lab >root/run/systemd/container
  # Kubewright asks containerd for images only if it has a socket.
  # shellcheck disable=SC2016 # Perl's variable
  chroot root perl -MSocket -e 'socket S, AF_UNIX, SOCK_STREAM, 0; bind S, pack_sockaddr_un $ARGV[0]' \
    /run/containerd/containerd.sock
  # A new /sys has the interfaces of the network namespace in which it is mounted.
  # shellcheck disable=SC2016 # the inner shell's variable
  exec nsenter --net=/run/netns/machine unshare --uts sh -c '
    mount -t sysfs sysfs root/sys
    mount --rbind /sys/fs/cgroup root/sys/fs/cgroup
    hostname "$1"
    exec chroot root /usr/sbin/sshd -D' sh "$hostname"
}

# Kubewright reads there whether the host runs systemd.
[ "$system" != sshd ] || printf systemd >/proc/$$/comm
code=133
# systemd-nspawn's code for "reboot" under --keep-unit.
while [ "$code" = 133 ]; do
  while IFS= read -r group; do
    find "$group" -mindepth 1 -depth -type d -exec rmdir {} \; 2>/dev/null || :
  done <control-groups
  assemble
  [ ! -e /run/netns/machine ] || ip netns delete machine
  ip netns add machine
  # A new namespace inherits these IPv4 settings, which Docker, ufw and distributions change.
  # shellcheck disable=SC2016 # the inner shell's variable
  nsenter --net=/run/netns/machine sh -ec 'cd /proc/sys/net/ipv4
    for file in ip_forward conf/*/rp_filter conf/*/route_localnet; do echo 0 >"$file"; done'
  ip -n machine link set dev lo up
  connect
  # Kubelets up to 1.26 look for a cloud's credentials there. Without this route, they wait 10 s.
  ip -n machine route add unreachable 169.254.169.254/32
  date +%s >booted
  code=0
  (
    if [ -e payload ]; then
      group=$(cat payload)
      mkdir -p "$group"
      echo 0 >"$group/cgroup.procs"
    fi
    [ "$system" != sshd ] || run_sshd
    # The filter leaves out @swap, so the host cannot turn this machine's swap on or off.
    exec env SYSTEMD_NSPAWN_TMPFS_TMP=0 systemd-nspawn --quiet --register=no --keep-unit --boot \
      --machine="$name" --hostname="$hostname" --directory=root \
      --network-namespace-path=/run/netns/machine --capability=all \
      --system-call-filter='@mount bpf keyctl @raw-io @module' --bind=/dev/kmsg \
      --resolv-conf=off --timezone=off --link-journal=no
  ) || code=$?
  echo "the machine exited with code $code"
done
exit "$code"
