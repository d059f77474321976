# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# `before` fails if etcd would start with the data of another cluster than that of /etc/etcd/cluster.
# `after` tells members of replaced clusters that they are replaced.

data=/var/lib/etcd
pki=/etc/etcd/pki
export ETCDCTL_API=3

# setting NAME: its values in /etc/etcd/cluster.
setting() {
  sed -n "s/^$1 //p" /etc/etcd/cluster
}

# ask URL ARGUMENT...
ask() {
  /usr/local/bin/etcdctl --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key \
    --dial-timeout 4s --command-timeout 4s --endpoints "$@" 2>/dev/null
}

refuse() {
  echo "etcd does not start: $data has the data of the etcd cluster $found, $1. Run 'kubewright plan'." >&2
  exit 1
}

before() {
  found=$(data_identity $data)
  found=${found% *} wanted=$(setting id)
  [ -n "$found" ] || return 0
  [ "$found" = "${wanted:-$found}" ] || refuse "but this host belongs to $wanted"
  # A host that was off during a restore learns of it from the others, and remembers it.
  note=$data/member/replaced-by
  successor=$(cat $note 2>/dev/null) || successor=$(
    for peer in $(setting peer); do
      ask "$peer" get --consistency s --print-value-only "/kubewright/replaced/$found" &
    done | sed -n 1p
  )
  [ -n "$successor" ] || return 0
  [ -s $note ] || echo "$successor" >$note
  refuse "which $successor has replaced"
}

after() {
  for former in $(setting replaces); do
    ask https://127.0.0.1:2379 put "/kubewright/replaced/$former" "$(setting id)" >/dev/null || break
  done
}

case ${1-} in
  before) before ;;
  after) after ;;
esac
