# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the updates that take effect only with a reboot.

# since_boot KEY: prints the names in lines "TIME NAME" whose time is after the start of process 1.
# What was installed earlier has had its reboot: a host that is pinned to an old kernel needs none.
since_boot() {
  while read -r time name; do
    # Of a file, only the release of the kernel or the name of the package counts.
    name=${name#/boot/vmlinuz-}
    name=${name##*/}
    name=${name%.md5sums}
    name=${name%%:*}
    [ "$time" -gt "$booted" ] && [ "$time" -le "$(date +%s)" ] && printf '%s %s\n' "$1" "$name"
  done
}

reboot_reasons() {
  btime=$(sed -n 's/^btime //p' /proc/stat)
  read -r line </proc/1/stat || line=''
  # shellcheck disable=SC2086 # the fields behind the command's name
  set -- ${line##*') '}
  # Both terms are rounded down, so their sum can be one less than the second of the boot.
  booted=$((${btime:-0} + ${20:-0} / 100 + 1))
  # The first is Debian's and Ubuntu's, the second zypper's.
  for file in /run/reboot-required /run/reboot-needed; do
    [ ! -e "$file" ] || printf 'reboot-marker %s\n' "$file"
  done
  if [ -e /run/reboot-required ]; then
    sort -u /run/reboot-required.pkgs | sed 's/^/reboot-package /'
  fi
  # A container runs the kernel of its host.
  if [ ! -e /run/systemd/container ]; then
    stat -c '%Z %n' /boot/vmlinuz-* | since_boot reboot-kernel
  fi
  # On Debian, these packages leave no marker. dpkg replaces their digests at each installation; it also
  # writes their lists of files when another package takes one over.
  info=/var/lib/dpkg/info
  stat -c '%Z %n' $info/libc6:*.md5sums $info/libssl[0-9]*.md5sums $info/systemd.md5sums $info/*-microcode.md5sums \
    | since_boot reboot-package
  # This is the test of `needs-restarting -r`, which is often not installed, and which starts dnf.
  # Source: NEED_REBOOT in needs_restarting.py of dnf-plugins-core.
  if command -v dnf >/dev/null || command -v yum >/dev/null; then
    rpm -q --qf '%{INSTALLTIME} %{NAME}\n' kernel kernel-core kernel-rt glibc linux-firmware \
      microcode_ctl systemd dbus dbus-broker dbus-daemon | since_boot reboot-package
  fi
} 2>/dev/null
