# SPDX-License-Identifier: Apache-2.0
# A cluster with a past: charts, SOPS, shared state, an upgrade, a rotated key, a rotated CA and the witness. Source
# this file after workloads.sh. The script sets `site`, the directory for the lab and the operator's files.
#
# Each copy of the data has its name as the word of `kept`. Backups are in $site, and snapshots in $copies on node-3.
#   foreign    a backup and a snapshot of another cluster with the same name
#   unrotated  the same from before the rotations
#   recent     the same from after them
#   former     the snapshot that the upgrade has made
# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with the script that sources it

topology=$site/topology.yaml operator=$site/operator
use_directory "$operator"
servers=$(host_addresses 2)
members='node-1 node-2 node-3' hosts='node-1 node-2 node-3 node-4'
copies=/var/lib/copies
passphrase=--passphrase-file=$site/passphrase
export SOPS_AGE_KEY_FILE="$site/age.key"

# write_hosts VERSION: three members, two API servers and two workers.
write_hosts() {
  lab_spec --kubernetes "$1" --control-planes 3 \
    | sed "/^  artifacts: /s|{directory:|{directory: $(dirname "$(helm_program)")}, &|
      /name: \"node-2\"/,/roles:/s/, worker]/]/; /name: \"node-3\"/,/roles:/s/, control-plane, worker]/]/" >"$spec"
}

# write_charts VERSION
write_charts() {
  write_hosts "$1"
  cat >>"$spec" <<END
  charts:
    - {name: shop, namespace: default, chart: shop, values: [shop.yaml, secret.yaml]}
    - {name: monitored, namespace: default, chart: monitored}
END
}

write_files() {
  cp -R Tests/Charts/shop Tests/Charts/monitored "$operator"
  echo 'a long passphrase' >"$site/passphrase"
  age-keygen -o "$SOPS_AGE_KEY_FILE"
  echo 'image: kubewright.local/busybox:1' >"$operator/shop.yaml"
  echo 'database: hidden-db' >"$operator/secret.yaml"
  sops --encrypt --in-place --age "$(age-keygen -y "$SOPS_AGE_KEY_FILE")" "$operator/secret.yaml"
}

define_monitors() {
  api POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions '{"metadata": {"name": "monitors.monitoring.example"},
    "spec": {"group": "monitoring.example", "scope": "Namespaced", "names": {"kind": "Monitor", "plural": "monitors"},
      "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}' \
    && within 30 api GET /apis/monitoring.example/v1
}

# shop_url prints a value with a generated password. The server reads all Secrets, so it fails if a key is missing.
shop_url() { api GET '/api/v1/secrets?fieldSelector=metadata.name=shop' | jq -r '.items[].data.url | @base64d'; }

# snapshots prints the paths of the snapshots on all members.
snapshots() {
  for member in $members; do
    on "$member" find /var/lib/etcd-snapshots -name '*.db' -printf "$member %p\n" | sort
  done
}

# save NAME makes a backup, and a copy of a snapshot.
save() {
  keep "$1" && run backup --without-volumes -o "$site/$1.backup" "$passphrase" && run etcd snapshot \
    && on node-3 sh -ec "mkdir -p $copies; cp -p \$(ls /var/lib/etcd-snapshots/etcd-*.db | tail -n 1) $copies/$1.db"
}

save_foreign_cluster() (
  servers=$network.13
  lab_spec --control-planes 3 | sed '/name: "node-[124]"/,/roles:/d' >"$spec"
  up && save foreign && run reset --yes && rm -r "$operator/.kubewright"
)

has_new_snapshot() { snapshots | grep -vxF -f "$work/snapshots"; }

# rotate WORD... runs the command of a rotation.
rotate() {
  snapshots >"$work/snapshots"
  required "$* finishes" run "$@" --yes
  check "it has made a snapshot" has_new_snapshot
}

# required WHAT COMMAND... is a check that ends the scenario if it fails.
required() {
  failed_before=$failed
  check "$@"
  [ "$failed" = "$failed_before" ] || { finish; exit 1; }
}

create_lived_in() {
  mkdir -p "$operator"
  start_lab 4
  write_files
  required "another cluster leaves a backup and a snapshot" save_foreign_cluster
  write_hosts 1.33.4
  required "up creates a cluster of 1.33" up
  start_witness node-1 "$site/witness"
  required "another tool defines a kind" define_monitors
  write_charts 1.33.4
  required "up installs the charts" up
  shop_url >"$site/url"
  required "the state is shared" run state share "$passphrase"
  keep former
  write_charts 1.34.3
  required "up upgrades the cluster" up
  required "the data is saved" save unrotated
  rotate secrets rotate-key
  rotate certs rotate-ca cluster
  required "the data is saved again" save recent
}

# copy_lived_in DIRECTORY switches the hosts off, and copies their disks and the operator's files.
copy_lived_in() {
  sync
  for name in $hosts; do lab kill "$name"; done
  rm -rf "$1.part"
  cp -a "$site" "$1.part"
  mv "$1.part" "$1"
}

boot_lived_in() {
  start_lab
  watch_witness "$site/witness"
  required "the cluster has booted" within 120 kept recent
  required "up finishes" up
}

# edit_snapshot NAME SCRIPT makes $copies/NAME.db from recent.db. The script reaches a separate etcd at $url.
edit_snapshot() {
  on node-3 sh -s "$copies" "$@" <<'END'
set -e
cd "$1"
url=http://127.0.0.1:12379
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$url
rm -rf edited
# Hosts get etcdutl from etcd 3.6 on.
"$(command -v etcdutl || echo etcdctl)" snapshot restore recent.db --data-dir edited
etcd --data-dir edited --listen-client-urls $url --advertise-client-urls $url \
  --listen-peer-urls http://127.0.0.1:12380 >edited.log 2>&1 &
trap 'kill $!; wait; rm -r edited' EXIT
etcdctl --dial-timeout 60s --command-timeout 60s endpoint health
eval "$3"
etcdctl snapshot save "$2.db"
END
}
