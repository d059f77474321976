# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Frees space in the database of the member on this host, and hashes its data.

member() {
  pki=/etc/etcd/pki
  # Before 3.4, etcdctl knows our commands only with this variable. From 3.6 on, it warns of it.
  /usr/local/bin/etcdctl version >/dev/null 2>&1 || export ETCDCTL_API=3
  /usr/local/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt \
    --cert $pki/server.crt --key $pki/server.key --command-timeout 10m "$@"
}

# Prints the same line on all members that have the same data.
etcd_hash() {
  line=$(member endpoint hashkv) || return 1
  # etcdctl 3.6 adds a column, and hosts have different releases during an upgrade.
  echo "$line" | cut -d , -f 1,2
}

# Drops the history of all members.
etcd_compact() {
  revision=$(member endpoint status -w fields | sed -n 's/^"Revision" : //p')
  said=$(member compact --physical "$revision" 2>&1) && return 0
  # An API server or an interrupted run has done it.
  case $said in *'has been compacted'*) return 0 ;; esac
  echo "$said" >&2
  return 1
}

etcd_defragment() {
  member defrag
}

# etcd raises the alarm again at the first write that does not fit.
etcd_disarm() {
  member alarm disarm && member put /kubewright/space '' && member del /kubewright/space
}
