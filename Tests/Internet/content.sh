# SPDX-License-Identifier: Apache-2.0
# Collects the programs and packages that the stand-in internet serves. Source it after scripts/lib.sh.
# shellcheck shell=sh

# download_packages DISTRIBUTION 'SUITE...' PACKAGE... prints a folder with the packages and all that they depend on,
# as a flat repository for apt. apt checks the archive's signatures.
download_packages() (
  set -e
  distribution=$1 suites=$2
  shift 2
  folder=$KUBEWRIGHT_CACHE/internet/${suites%% *}-$(echo "$suites $*" | sha256sum | cut -c 1-12)
  mkdir -p "$folder.apt/partial" "$folder.apt/lists/partial"
  exec 9>"$folder.apt/in-use"
  flock 9
  if [ ! -d "$folder" ]; then
    case $distribution in
      debian) archive=$(sed -n 's/^DEF_MIRROR="\(.*\)"/\1/p' /usr/sbin/debootstrap) components=main ;;
      ubuntu) archive=$(ubuntu_archive) components='main universe' ;;
    esac
    for suite in $suites; do
      echo "deb [signed-by=/usr/share/keyrings/$distribution-archive-keyring.gpg] $archive $suite $components"
    done >"$folder.apt/sources.list"
    apt="apt-get -qq -o Dir::Etc::SourceList=$folder.apt/sources.list -o Dir::Etc::SourceParts=/dev/null
      -o Dir::State::Lists=$folder.apt/lists -o Dir::State::status=/dev/null -o Dir::Cache::Archives=$folder.apt
      -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Sandbox::User=root -o Acquire::Languages=none"
    say "downloading packages of $suites: $*"
    $apt update >&2 || exit
    $apt install --yes --download-only --no-install-recommends "$@" >&2 || exit
    mkdir -p "$folder.part"
    mv "$folder.apt"/*.deb "$folder.part"
    (cd "$folder.part" && apt-ftparchive packages . >Packages) || exit
    mv "$folder.part" "$folder"
    rm -r "$folder.apt/lists"
  fi
  printf '%s\n' "$folder"
)

# extract FOLDER PACKAGE PROGRAM TARGET writes a program of a package that download_packages has downloaded.
extract() {
  dpkg-deb --fsys-tarfile "$1/$2"_*.deb | tar -xO --wildcards "*bin/$3" >"$4"
  chmod +x "$4"
}

# etcd_release FOLDER prints the release of the etcd that collect_programs has put there.
etcd_release() {
  "$1/etcd/programs/etcd" --version | sed -n 's/^etcd Version: //p'
}

# containerd_programs FOLDER fills a new folder with containerd 2 and runc. Those of Ubuntu 22.04 also run on Debian 12.
containerd_programs() (
  set -e
  install_ubuntu_keyring >&2
  packages=$(download_packages ubuntu 'jammy jammy-updates' containerd)
  mkdir "$1"
  dpkg-deb --fsys-tarfile "$packages"/containerd_*.deb | tar -x -C "$1" --strip-components 3 ./usr/bin
  dpkg-deb --fsys-tarfile "$packages"/runc_*.deb | tar -x -C "$1" --strip-components 3 ./usr/sbin/runc
)

# collect_programs FOLDER VERSION... fills a new folder for clusters of these Kubernetes releases that have no add-ons,
# on hosts that have their packages.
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
  cp Sources/Artifacts/Images/pause.go Tests/Internet/pause-version.go "$content/images"
  CGO_ENABLED=0 go build -o "$content/images/pause" "$content"/images/*.go

  packages=$(download_packages debian trixie etcd-server etcd-client busybox-static)
  programs=$content/etcd/programs
  if [ -n "${KUBEWRIGHT_ETCD:-}" ]; then
    ln -s "$KUBEWRIGHT_ETCD" "$programs"
  else
    mkdir "$programs"
    extract "$packages" etcd-server etcd "$programs/etcd"
    extract "$packages" etcd-server etcdutl "$programs/etcdutl"
    extract "$packages" etcd-client etcdctl "$programs/etcdctl"
  fi
  ln -s programs "$content/etcd/v$(etcd_release "$content")"
  extract "$packages" busybox-static busybox "$content/images/busybox"
)

# collect_content FOLDER VERSION... also collects CoreDNS, Helm, an old BusyBox, containerd and Ubuntu's packages.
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
