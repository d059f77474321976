# SPDX-License-Identifier: Apache-2.0
# A fake of Kata Containers 3.2 for hosts without KVM. Source this file after Tests/EKS/stand-in.sh.
# The fake's shim is containerd's shim for runc. It calls Tests/Fixtures/kernel-runtime, which boots Debian's kernel in an
# emulator for each container. Nothing of Kata itself runs.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# kata_archive FILE writes an archive with the shim at Kata's path.
kata_archive() (
  set -e
  root=$work/kata/opt/kata
  packages=$(download_packages debian bookworm containerd)
  mkdir -p "$root/bin" "$root/libexec" "${1%/*}"
  extract "$packages" containerd containerd-shim-runc-v2 "$root/libexec/shim"
  cp Tests/Fixtures/kernel-runtime "$root/libexec"
  # Source of the failure: kata-containers/kata-containers#5157.
  cat >"$root/bin/containerd-shim-kata-v2" <<'END'
#!/bin/sh
grep -qx 'shared_fs = "virtio-9p"' /etc/kata-containers/configuration.toml \
  || { echo 'virtiofsd does not start on Linux 3.10' >&2; exit 1; }
PATH=/opt/kata/libexec:$PATH exec /opt/kata/libexec/shim "$@"
END
  cat >"$root/libexec/runc" <<'END'
#!/bin/sh
PATH=/usr/libexec/crio:/usr/bin exec /opt/kata/libexec/kernel-runtime "$@"
END
  chmod +x "$root"/bin/* "$root"/libexec/*
  tar -c -C "$work/kata" ./opt | xz -0 >"$1"
)

# metal_centos HOST: the host reports the kernel release of CentOS 7, and has empty files in place of the devices of KVM.
metal_centos() {
  jq -r .kernel examples/eks-worker/facts/centos-7.json | put "$1" /run/osrelease 444
  on "$1" sh -ec 'mount --bind /run/osrelease /proc/sys/kernel/osrelease
    for device in kvm vhost-vsock vhost-net; do [ -e /dev/$device ] || : >/dev/$device; done'
}

# emulator HOST installs what the fake needs, and sets $guest_kernel to the release that its pods run.
emulator() {
  # shellcheck disable=SC2034 # for add_packages
  repository=$(download_packages debian bookworm qemu-system-x86 busybox-static python3 xz-utils)
  add_packages "$1" 'qemu-system-x86 busybox-static python3 xz-utils'
  kernels=$(download_packages debian bookworm linux-image-cloud-amd64)
  set -- "$1" "$kernels"/linux-image-[0-9]*.deb
  guest_kernel=$(dpkg-deb -f "$2" Package | sed 's/^linux-image-//')
  dpkg-deb --fsys-tarfile "$2" | tar -xO "./boot/vmlinuz-$guest_kernel" | put "$1" "/boot/vmlinuz-$guest_kernel" 644
}
