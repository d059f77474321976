# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Makes the data of an etcd member from a snapshot.

# restore_etcd TOOL SNAPSHOT NAME PEER-URL TOKEN: the member is the only one of a new cluster.
restore_etcd() {
  export ETCDCTL_API=3
  data=/var/lib/etcd/restored
  tool=$1 snapshot=$2 name=$3 url=$4 token=$5
  set --
  case $snapshot in
    # The database of a member has no digest at its end.
    */snap/db) set -- --skip-hash-check ;;
  esac
  # A higher revision makes the clients' caches and watches invalid.
  if "$tool" snapshot restore --help 2>&1 | grep -q -e --bump-revision; then
    set -- "$@" --bump-revision 1000000000 --mark-compacted
  fi
  rm -rf "$data" || return 1
  "$tool" snapshot restore "$snapshot" --name "$name" --initial-cluster "$name=$url" \
    --initial-advertise-peer-urls "$url" --initial-cluster-token "$token" --data-dir "$data" "$@" \
    || return 1
  chown -R etcd:etcd "$data" || return 1
  mv "$data/member" /var/lib/etcd/member && rm -rf "$data"
}
