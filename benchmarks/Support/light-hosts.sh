# SPDX-License-Identifier: Apache-2.0
# Makes a cluster of node-1, the worker node-2, and workers that run nothing but sshd.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

. benchmarks/Support/fast-link.sh

keeper=

remove_fleet() {
  [ -z "$keeper" ] || kill "$keeper"
  keeper=
  remove_hosts
}

clean_up() { remove_fleet; }

# lend_programs HOST: gives a host the programs and images of the worker node-2, which need no space there.
lend_programs() {
  read -r process _ <"$hosts/$1/process"
  nsenter --target "$process" --mount sh -s "$hosts/node-2" "$hosts/$1/root" <<'END'
lend() {
  mkdir -p "$2"
  mount --bind "$1" "$2"
}
# mount takes the loop device that the worker has, so both share one file system.
[ ! -e "$1/var-lib.img" ] || mount -o loop "$1/var-lib.img" "$1/var-lib"
mkdir -p -m 0700 "$2/var/lib/kubewright"
lend "$1/upper/usr/local/bin" "$2/usr/local/bin"
lend "$1/upper/opt/cni/bin" "$2/opt/cni/bin"
lend "$1/var-lib/kubewright/images" "$2/var/lib/kubewright/images"
# With the seals, `up` need not read the programs.
cp -r "$1/var-lib/kubewright/seals" "$2/var/lib/kubewright"
END
}

# keep_ready COUNT: stands in for the kubelets of w1, w2 and so on.
keep_ready() {
  while :; do
    api PATCH "/api/v1/nodes/w[1-$1]/status" "{\"status\": {\"allocatable\": {\"pods\": \"0\"},
      \"nodeInfo\": {\"kubeletVersion\": \"v$version\"}, \"conditions\": [{\"type\": \"Ready\", \"status\": \"True\",
      \"reason\": \"KubeletReady\", \"lastHeartbeatTime\": \"$(date -u +%Y-%m-%dT%H:%M:%SZ)\"}]}}" >/dev/null 2>&1 || :
    sleep 15
  done
}

add_nodes() {
  for name in $names; do
    lend_programs "$name"
    api POST /api/v1/nodes "{\"metadata\": {\"name\": \"$name\"}}" >/dev/null
  done
}

# log_in: the least that any installer over SSH does.
log_in() {
  awk '{print "-i", $3, "root@" $2, "true"}' "$work/logins" \
    | xargs -P 32 -L 1 ssh -n -o BatchMode=yes -o "UserKnownHostsFile=$work/known_hosts"
}

# new_fleet COUNT [SPARE]: $groups are the control groups of these light hosts. The host SPARE is not in the spec.
new_fleet() {
  names=$(seq -f w%g "$1")
  mapfile -t entries < <(seq -f 'name: w%g, system: sshd' "$1")
  start_hosts 0 'name: node-1' 'name: node-2' ${2:+"name: $2"} "${entries[@]}"
  preparing "getting Kubernetes $version" write_spec
  [ -z "${2:-}" ] || sed -i "/name: \"$2\"/,/roles:/d" "$spec"
  logins >"$work/logins"
  read -r _ servers _ <"$work/logins"
  awk '/- name:/ {number++} number < 3' "$spec" >"$work/two.yaml"
  new_cache "$work/two.yaml"
  preparing "creating a cluster on two hosts" up "$work/two.yaml"
  preparing "giving $1 hosts programs and nodes" add_nodes
  keep_ready "$1" >/dev/null 2>&1 &
  keeper=$!
  preparing "adding them to the cluster" up
  mapfile -t groups < <(cat "$hosts"/w*/control-groups)
}
