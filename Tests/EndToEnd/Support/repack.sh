# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -c SCRIPT PACKAGE: lab hosts reach no mirror, so this makes an installed package the content of a local one.

set -eu
package=$0 mirror=/var/tmp/mirror
[ ! -e "$mirror/$package.deb" ] || exit 0
tree=$(mktemp -d)
chmod 755 "$tree"
mkdir -p "$tree/DEBIAN" "$mirror"
dpkg-query -L "$package" | while read -r path; do
  if [ ! -d "$path" ] && [ -e "$path" ]; then echo "$path"; fi
done | tar -c -T - 2>/dev/null | tar -x -C "$tree"
for name in conffiles md5sums triggers preinst postinst prerm postrm; do
  for file in "/var/lib/dpkg/info/$package.$name" "/var/lib/dpkg/info/$package":*".$name"; do
    [ ! -e "$file" ] || cp "$file" "$tree/DEBIAN/$name"
  done
done
dpkg-query -s "$package" | sed '/^Status:/d; /^Conffiles:/d; /^ \//d; /^$/d' >"$tree/DEBIAN/control"
dpkg-deb -Znone --build "$tree" "$mirror/$package.deb"
cd "$mirror"
{
  cat "$tree/DEBIAN/control"
  printf 'Filename: ./%s\nSize: %s\nMD5sum: %s\nSHA256: %s\n\n' "$package.deb" "$(wc -c <"$package.deb")" \
    "$(md5sum <"$package.deb" | cut -c -32)" "$(sha256sum <"$package.deb" | cut -c -64)"
} >>Packages
rm -r "$tree"
echo "deb [trusted=yes] file:$mirror ./" >/etc/apt/sources.list
echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
apt-get -qq update
