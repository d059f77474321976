# SPDX-License-Identifier: Apache-2.0
# Follows docs/cloud.md in the lab's cloud. Source this file after scenario.sh, with $cloud set to
# `aws` or `hetzner`, and $login to the spec's SSH user.
# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with the script that sources it
. Tests/Cloud/cloud.sh

guide=examples/clusters/$cloud
stored=$work/.kubewright/shop
pki=$stored/pki
servers=$api_balancer

# types COMMAND [ARGUMENT...] runs kubewright for the spec on the laptop.
types() { "$work/laptop" "$kubewright" "$@" -f "$spec"; }

with_lab_addresses() {
  sed "s/203\.0\.113\./$network./; s/kubernetes\.example\.com/$api_balancer/"
}

# security_group prints the ports of the guide's table, such as 2379:2380/tcp.
security_group() {
  sed -n '/| the group itself/ {s/–/:/g; p}' docs/cloud.md | grep -oE '[0-9:]+/(tcp|udp)'
}

# write_guide_spec SOURCES
write_guide_spec() {
  with_lab_addresses <"$guide/cluster.yaml" | python3 Tests/Cloud/adapt_spec.py \
    "v$usual_release" "$(etcd_release)" "$PWD/Tests/Charts" "$1" >"$spec"
}

# The laptop and the service reach no download site, so both get a bundle.
write_bundle() {
  mkdir "$work/programs"
  make_flannel "$work/programs"
  static_program "$work/programs/kubewright"
  ln -s "$(helm_program)" "$work/programs/helm"
  folders=$(printf '{directory: "%s"}, ' "$work/programs" "$(etcd_programs)" \
    "$(release "$usual_release")" "$(network_plugins)" "$KUBEWRIGHT_CACHE/artifacts/lab")
  write_guide_spec "[$folders build]"
  run artifacts bundle --arch amd64 -o "$work/bundle.tar"
  write_guide_spec "[{bundle: $work/bundle.tar}]"
}

# The cloud's machines are the cluster's nodes, each Ready and initialized by the controller.
nodes_match_machines() {
  jq -c --arg cloud "$cloud" '.[] | [
    if $cloud == "aws" then "aws:///\(.zone)/\(.id)" else "hcloud://\(.id)" end,
    "InternalIP", .private, .zone, "True"]' "$state/instances.json" | sort >"$work/machines"
  api GET /api/v1/nodes | jq -c '.items[] | [.spec.providerID,
    (.status.addresses[0] | .type, .address), .metadata.labels["topology.kubernetes.io/zone"],
    (.status.conditions[]? | select(.type == "Ready").status), .spec.taints[]?.key]' \
    | sort | same_files "$work/machines" -
}

node_names() { api GET /api/v1/nodes | jq -c '[.items[].metadata.name] | sort'; }

# lists_members COUNT: `status` finds nothing broken, and shows so many members.
lists_members() {
  prints server-1 types status && same "$1" "$(grep -c member:pool "$work/refused.log")"
}

# verifies_all_nodes: `verify` passes, and has read the log of a pod on every node.
verifies_all_nodes() {
  types verify --timeout 120 -o json >"$work/verify.json" \
    || { jq -c '.[] | select(.passed | not)' "$work/verify.json"; return 1; }
  satisfies --argjson nodes "$(node_names)" \
    'all(.passed) and ($nodes | map("log on " + .)) - map(.subject) == []' "$work/verify.json"
}

publish_page() {
  api POST /api/v1/namespaces/default/pods '{"metadata": {"name": "web", "labels": {"app": "web"}},
    "spec": {"containers": [{"name": "main", "image": "kubewright.local/busybox:1",
      "command": ["sh", "-c", "echo hello >/tmp/index.html; exec httpd -f -p 8080 -h /tmp"]}]}}' \
    && api POST /api/v1/namespaces/default/services '{"metadata": {"name": "web"},
      "spec": {"type": "LoadBalancer", "selector": {"app": "web"},
        "ports": [{"port": 80, "targetPort": 8080}]}}'
}

# The load balancer finds every node healthy, and the laptop gets the page at the Service's address.
balancer_works() {
  same "$(node_names | jq -r 'join(" ")')" "$(cat "$state/healthy")" \
    && address=$(api GET /api/v1/namespaces/default/services/web \
      | jq -r '.status.loadBalancer.ingress[0].ip') \
    && same "$service_balancer" "$address" \
    && same hello "$("$work/laptop" curl -sS --max-time 3 "http://$address/")"
}

# scale_up HOST:NUMBER... starts machines with the group's user data. NUMBER ends both addresses.
scale_up() {
  for pair; do
    order "${pair%:*}" "$network.${pair#*:}" "10.0.1.${pair#*:}" "$work/out/groups/pool/join.sh"
  done
  # shellcheck disable=SC2046 # a list of names
  boot $(printf '%s\n' "$@" | cut -d : -f 1)
}

# has_size COUNT checks the cluster after the group has changed.
has_size() {
  check "with $1 in the group, the nodes are the cloud's machines" within 120 nodes_match_machines
  finish_if_failed
  check "status shows the members, and nothing broken" within 10 lists_members "$1"
  check "verify passes" verifies_all_nodes
  check "the load balancer uses all nodes" within 15 balancer_works
}

# start_servers starts the cloud, and the machines of Terraform's output.
start_servers() {
  jq -r '.hosts.value[] | "\(.name) \(.ssh.address) \(.nodeIP)"' "$work/hosts.json" >"$work/servers"
  # shellcheck disable=SC2046 # a list of addresses
  start_cloud $(cut -d ' ' -f 3 "$work/servers")
  # shellcheck disable=SC2046 # a list of rules
  [ "$cloud" != aws ] || allow_only $(security_group)
  while read -r name public private; do order "$name" "$public" "$private"; done <"$work/servers"
  # shellcheck disable=SC2046 # a list of names
  boot $(cut -d ' ' -f 1 "$work/servers")
  at_exit '[ "$failed" = 0 ] || on server-1 journalctl -u kubewright-maintain --no-pager -n 40 >&2'
}

follow_guide() {
  command -v micromamba >/dev/null || skip "it needs micromamba for Kubernetes and Helm"
  cp "$guide"/* "$work"
  with_lab_addresses <"$guide/hosts.json" >"$work/hosts.json"
  start_servers
  write_bundle
  for number in 1 2 3; do
    check "server-$number boots with cloud-init" has_booted "server-$number"
  done
  finish_if_failed
  tar -cP "$work/bundle.tar" | on server-1 tar -xP

  echo a-long-passphrase >"$work/passphrase"
  check "up creates the cluster" types up --yes --passphrase-file "$work/passphrase"
  check "the controller has initialized the servers" within 15 nodes_match_machines
  finish_if_failed
  check "a Service asks for a load balancer" publish_page
  check "the load balancer uses the servers" within 30 balancer_works

  printf 'Host 10.0.1.*\n  ProxyJump %s@%s\n' "$login" "$network.11" >"$home/.ssh/config"
  "$work/laptop" ssh -q -o StrictHostKeyChecking=accept-new "$login@$network.11" true
  check "render writes the user data" types render --format cloud-init -o "$work/out"
  scale_up pool-1:21 pool-2:22
  has_size 2
  for name in pool-1 pool-2; do terminate "$name"; done
  has_size 0
  # A cloud gives a free address to the next machine. On AWS, the machine then has the same name.
  scale_up pool-3:21
  has_size 1
  check "the cluster matches the spec" types plan --detailed-exitcode
  finish
}
