#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kubewright-etcd-snapshot KEEP [COPY [RELEASE]]: saves a snapshot of etcd's database on this host,
# checks it, and keeps the newest KEEP of them. Prints the path of the new one, and runs the program
# COPY with it. The first before an upgrade to RELEASE also stays for 30 days as before-RELEASE.db.
set -eu
umask 077
export ETCDCTL_API=3
keep=$1 copy=${2-} release=${3-}
folder=/var/lib/etcd-snapshots
pki=/etc/etcd/pki
new=$folder/etcd-$(date -u +%Y%m%dT%H%M%SZ).db
trap 'rm -f "$new.part" "$new.part.part"' EXIT

fail() {
  echo "kubewright-etcd-snapshot: $*" >&2
  exit 1
}

# Removes the oldest snapshot, then that from before an upgrade; fails if only the newest is left.
remove_oldest() {
  set -- "$folder"/etcd-*.db
  [ $# -gt 1 ] || set -- "$folder"/before-*.db
  [ -e "$1" ] && rm -f "$1"
}

free_space() {
  df -Pk "$folder" | { read -r _; read -r _ _ _ free _; echo "$free"; }
}

ask() {
  /usr/local/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt --cert $pki/server.crt \
    --key $pki/server.key "$@" >/dev/null
}

# A snapshot would wait much longer.
ask --command-timeout 30s endpoint status || fail "no snapshot: the member does not answer"

# etcd stops when its disk is full, and this folder is often on the same one.
size=$(du -k /var/lib/etcd/member/snap/db)
size=${size%%[!0-9]*}
while [ "$(free_space)" -lt $((3 * size + 102400)) ]; do
  remove_oldest || fail "no snapshot: $folder has too little space for $size KiB"
done

ask --command-timeout 20m snapshot save "$new.part"

# A snapshot ends with the digest of everything before.
bytes=$(wc -c <"$new.part")
digest=$(head -c $((bytes - 32)) "$new.part" | sha256sum)
end=$(tail -c 32 "$new.part" | od -An -v -tx1 | tr -d ' \n')
[ "${digest%% *}" = "$end" ] || fail "the new snapshot is damaged"
mv "$new.part" "$new"
# It is on the disk before an older one is removed.
sync -d "$new" "$folder" 2>/dev/null || sync
echo "$new"

# After a restore, an upgrade begins anew: the way back of an earlier attempt lacks all writes since.
if [ -n "$release" ]; then
  for old in "$folder"/before-v*.db; do
    [ -n "$(find "$folder/.restored" -newer "$old" 2>/dev/null)" ] || continue
    mv -f "$old" "$folder/before-earlier-${old##*/before-}"
  done
fi

# Each minor on the way makes a snapshot, but only the first leads back to the beginning.
if [ -n "$release" ] && [ ! -e "$folder/before-$release.db" ]; then
  ln "$new" "$folder/before-$release.db"
  sync -d "$folder" 2>/dev/null || sync
fi
find "$folder/" -name 'before-*.db' -mtime +30 -exec rm -f {} +

set -- "$folder"/etcd-*.db
while [ $# -gt "$keep" ]; do
  rm -f "$1"
  shift
done

[ -z "$copy" ] || "$copy" "$new" >&2 || fail "$copy failed, so $new is only on this host"
