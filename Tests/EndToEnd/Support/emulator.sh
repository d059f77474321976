# SPDX-License-Identifier: Apache-2.0
# The emulator for a virtual switch that runs a control plane. Source this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# use_recent_qemu puts Debian 13's QEMU first in PATH: on some machines, Debian 12's is too slow for a control plane.
# QEMU runs with its own libraries, so the machine may have an older release.
use_recent_qemu() {
  qemu_root=$work/qemu
  qemu_libraries=$qemu_root/usr/lib/x86_64-linux-gnu
  qemu_packages=$(download_packages debian trixie qemu-system-x86)
  for package in "$qemu_packages"/*.deb; do dpkg-deb -x "$package" "$qemu_root"; done
  mkdir "$qemu_root/wrapper"
  cat >"$qemu_root/wrapper/qemu-system-x86_64" <<END
#!/bin/sh
export QEMU_MODULE_DIR='$qemu_libraries/qemu'
exec '$qemu_libraries/ld-linux-x86-64.so.2' --library-path '$qemu_libraries' '$qemu_root/usr/bin/qemu-system-x86_64' \\
  -L '$qemu_root/usr/share/qemu' -L '$qemu_root/usr/share/seabios' "\$@"
END
  chmod +x "$qemu_root/wrapper/qemu-system-x86_64"
  PATH=$qemu_root/wrapper:$PATH
}
