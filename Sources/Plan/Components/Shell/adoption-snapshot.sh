# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Saves the database of an etcd that somebody else has set up, and prints the snapshot's path.

folder=/var/lib/etcd-snapshots
file=$folder/before-adoption.db

ask() {
  # shellcheck disable=SC2086 # a list of words
  ETCDCTL_API=3 /usr/local/bin/etcdctl --endpoints $options "$@"
}

# find_member ADDRESS: a member made by hand may have no TLS, at one of its addresses or at all.
find_member() {
  keys='--cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/server.crt --key /etc/etcd/pki/server.key'
  for options in "https://$1:2379 $keys" "https://127.0.0.1:2379 $keys" http://127.0.0.1:2379; do
    status=$(ask -w json endpoint status) && return
  done
}

# etcd stops when its disk is full, and the folder is often on the same one.
require_space() {
  size=$(printf '%s\n' "$status" | sed -n 's/.*"dbSize": *\([0-9]*\).*/\1/p')
  needed=$((${size:-0} / 512 + 102400))
  free=$(df -Pk $folder | { read -r _; read -r _ _ _ free _; echo "$free"; })
  [ "$free" -ge $needed ] || { echo "$folder needs $needed KiB of free space" >&2; return 1; }
}

# save_adopted ADDRESS new|resumed
save_adopted() {
  umask 077
  if [ "$2" = new ] || [ ! -e $file ]; then
    trap 'rm -f $file.part $file.part.part' EXIT
    find_member "$1" && require_space && ask --command-timeout 20m snapshot save $file.part >/dev/null || return 1
    # The first try may have damaged the data before its hosts went back.
    first=$folder/before-adoption-first.db
    [ ! -e $file ] || [ -e $first ] || ln $file $first || return 1
    mv -f $file.part $file || return 1
    sync -d $file $folder 2>/dev/null || sync
  fi
  echo $file
}
