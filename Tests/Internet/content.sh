# SPDX-License-Identifier: Apache-2.0
# Collects the binaries and packages that the fake internet serves. Source it after scripts/lib.sh.
# shellcheck shell=sh

# containerd_programs DIRECTORY fills a new directory with containerd 2 and runc. Those of Ubuntu 22.04 also run on
# Debian 12.
containerd_programs() (
  set -e
  install_ubuntu_keyring >&2
  packages=$(download_packages ubuntu 'jammy jammy-updates' containerd)
  mkdir "$1"
  dpkg-deb --fsys-tarfile "$packages"/containerd_*.deb | tar -x -C "$1" --strip-components 3 ./usr/bin
  dpkg-deb --fsys-tarfile "$packages"/runc_*.deb | tar -x -C "$1" --strip-components 3 ./usr/sbin/runc
)

# collect_programs DIRECTORY VERSION... fills a new directory for clusters of these Kubernetes releases that have no
# add-ons, on hosts that have their packages.
collect_programs() (
  set -e
  content=$1
  shift
  mkdir -p "$content/kubernetes" "$content/etcd" "$content/images" "$content/helm" "$content/charts"
  for served in "$@"; do
    programs=$(release "$served")
    ln -s "$programs" "$content/kubernetes/v$served"
  done
  programs=$(network_plugins)
  ln -s "$programs" "$content/cni-plugins"
  cp Sources/Clients/Artifacts/Images/pause.go Tests/Internet/pause-version.go "$content/images"
  CGO_ENABLED=0 go build -o "$content/images/pause" "$content"/images/*.go

  programs=$(etcd_programs)
  ln -s "$programs" "$content/etcd/v$(etcd_release)"
  packages=$(download_packages debian trixie busybox-static)
  extract "$packages" busybox-static busybox "$content/images/busybox"
)

# collect_content DIRECTORY VERSION... also collects CoreDNS, Helm, an old BusyBox, containerd and Ubuntu's packages.
collect_content() (
  set -e
  collect_programs "$@"
  content=$1
  conda_forge "$KUBEWRIGHT_CACHE/releases/coredns" coredns=1.8.4
  ln -s "$KUBEWRIGHT_CACHE/releases/coredns/bin/coredns" "$content/images/coredns"
  program=$(helm_program)
  ln -s "$program" "$content/helm/$("$program" version --template '{{.Version}}' | cut -d + -f 1)"
  install_ubuntu_keyring >&2
  packages=$(download_packages ubuntu bionic busybox-static)
  extract "$packages" busybox-static busybox "$content/images/busybox-old"

  containerd_programs "$content/runtime"
  packages=$(download_packages ubuntu 'noble noble-updates' \
    chrony conntrack containerd haproxy ipset iptables nftables socat)
  ln -s "$packages" "$content/packages"
)
