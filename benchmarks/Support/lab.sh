# SPDX-License-Identifier: Apache-2.0
# Starts and removes the hosts of a benchmark. The script sets `lab` and `network`.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

. benchmarks/Support/measure.sh

version=1.34.3
topology=$work/topology.yaml
install_missing jq:jq curl:curl python3:python3 iptables:iptables go:golang-go
kubewright=${KUBEWRIGHT_PROGRAM:-${KUBEWRIGHT_STATIC:-$(scripts/static)}}

remove_hosts() {
  [ ! -e "$topology" ] || "$kubewright" lab down -f "$topology" >"$work/down.log" 2>&1 \
    || { cat "$work/down.log" >&2; return 1; }
  rm -rf "$work/.kubewright" "$topology"
}

clean_up() { remove_hosts; }

# start_hosts COUNT [ENTRY...] replaces the lab with these entries of a topology, and then node-1 to node-COUNT, which
# $nodes lists. Nodes have a container runtime and $packages.
start_hosts() {
  remove_hosts
  nodes=$(seq -f node-%g "$1")
  {
    printf 'apiVersion: kubewright/v1alpha1\nkind: Topology\nmetadata: {name: %s}\n' "$lab"
    printf 'spec:\n  management: %s.0/24\n  hosts:\n' "$network"
    for entry in "${@:2}"; do echo "    - {$entry}"; done
    for node in $nodes; do
      echo "    - {name: $node, address: $network.1${node#node-}, packages: [${packages:-}]}"
    done
  } >"$topology"
  preparing "starting $(($1 + $# - 1)) hosts, and making their root file system if it is not cached" \
    "$kubewright" lab up -f "$topology" --yes
}

# A cluster in use is older than two minutes. Before that, its API servers have no steady number of watches to compare with.
let_age() { preparing "letting the cluster run for two minutes" sleep 120; }

# unchanged COMMAND...: a run of `up` that finds nothing to do.
unchanged() {
  "$@" | tee "$work/result"
  grep -q 'No changes' "$work/result"
}
