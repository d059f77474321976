# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -s SEED LOWER HOME: sets the owners of the files that only one machine has.

set -eu
cd "$1"
find . ! -type l ! -path ./etc/machine-id | while IFS= read -r path; do
  if [ -e "$2/$path" ] && [ ! -L "$2/$path" ]; then
    chown --reference="$2/$path" "$path"
    chmod --reference="$2/$path" "$path"
  fi
done
chmod 0700 "$3/.ssh"
case $3 in
home/*) chown -R 1000:1000 "$3" ;;
esac
if [ -d etc/frr ]; then chown --reference="$2/etc/frr" etc/frr/*; fi
for unit in etc/systemd/system/*.service; do
  [ -e "$unit" ] || continue
  target=${unit%/*}/$(sed -n 's/^WantedBy=//p' "$unit").wants
  mkdir -p "$target"
  ln -sf "../${unit##*/}" "$target/"
done
