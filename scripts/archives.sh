# SPDX-License-Identifier: Apache-2.0
# A part of lib.sh: packages from the archives of Debian and Ubuntu, and the etcd of tests and labs.
# shellcheck shell=sh

# download_packages DISTRIBUTION 'SUITE...' PACKAGE... prints a directory with the packages and all that they depend on,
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
    install_missing debootstrap:debootstrap apt-ftparchive:apt-utils || exit
    [ "$distribution" != debian ] || [ -e /usr/share/keyrings/debian-archive-keyring.gpg ] \
      || install_missing no-such-command:debian-archive-keyring || exit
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

# extract DIRECTORY PACKAGE BINARY TARGET extracts a binary from a package that download_packages has downloaded.
extract() {
  dpkg-deb --fsys-tarfile "$1/$2"_*.deb | tar -xO --wildcards "*bin/$3" >"$4"
  chmod +x "$4"
}

# debian_etcd SUITE prints a directory with the binaries of its etcd. Those of Debian 13 also run on Debian 12.
debian_etcd() (
  place=$KUBEWRIGHT_CACHE/releases/etcd-$1
  mkdir -p "${place%/*}"
  exec 9>"$place.lock"
  flock 9
  if [ ! -d "$place" ]; then
    etcd_packages=$(download_packages debian "$1" etcd-server etcd-client) || exit
    for package in "$etcd_packages"/etcd-*.deb; do dpkg-deb -x "$package" "$place.part" || exit; done
    mv "$place.part" "$place" || exit
  fi
  printf '%s\n' "$place/usr/bin"
)

# etcd_programs prints a directory with etcd, etcdctl and etcdutl: the one that KUBEWRIGHT_ETCD names, or Debian 13's.
etcd_programs() {
  if [ -z "${KUBEWRIGHT_ETCD:-}" ]; then
    debian_etcd trixie
  elif [ -x "$KUBEWRIGHT_ETCD/etcd" ] && [ -x "$KUBEWRIGHT_ETCD/etcdctl" ]; then
    realpath "$KUBEWRIGHT_ETCD"
  else
    echo "${0##*/}: '$KUBEWRIGHT_ETCD' lacks etcd or etcdctl: name the directory of an unpacked release of etcd" >&2
    return 64
  fi
}

# etcd_release prints the release of these binaries, such as 3.5.16.
etcd_release() (
  programs=$(etcd_programs) || exit
  "$programs/etcd" --version | sed -n 's/^etcd Version: //p' | grep .
)

# with_etcd copies the output of `lab spec`, with that release, and with that directory as the first source.
with_etcd() (
  programs=$(etcd_programs) && version=$(etcd_release) || exit
  DIRECTORY="{directory: \"$programs\"}, " awk -v version="$version" '
    /^  artifacts: / && (at = index($0, "[")) {
      print "  etcd: {version: " version "}"
      $0 = substr($0, 1, at) ENVIRON["DIRECTORY"] substr($0, at + 1)
    }
    { print }'
)
