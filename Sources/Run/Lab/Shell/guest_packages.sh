# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -s ROOT ARCHITECTURE TARGET PACKAGE...: makes an apt repository with what ROOT lacks to install the packages.

set -eu
root=$1 architecture=$2
mkdir -p "$3/apt/lists/partial" "$3/apt/archives/partial"
cd "$3"
shift 3

# This computer's apt, with its proxy, reads the sources, keys and installed packages of ROOT.
apt_get() {
  apt-get -qq -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" \
    -o "Dir::Etc::SourceList=$root/etc/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null \
    -o "Dir::Etc::TrustedParts=$root/etc/apt/trusted.gpg.d" \
    -o "Dir::State=$PWD/apt" -o "Dir::State::Status=$root/var/lib/dpkg/status" \
    -o "Dir::Cache=$PWD/apt" -o Acquire::Languages=none -o APT::Sandbox::User=root \
    -o Debug::NoLocking=1 "$@" </dev/null
}
apt_get update --error-on=any
apt_get install --download-only --no-install-recommends "$@"

for file in apt/archives/*.deb; do
  [ -e "$file" ] || continue
  name=$(dpkg-deb --field "$file" Package).deb
  mv "$file" "$name"
  dpkg-deb --field "$name"
  printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$name" "$(wc -c <"$name")" \
    "$(sha256sum "$name" | cut -d ' ' -f 1)"
done >Packages
rm -r apt
