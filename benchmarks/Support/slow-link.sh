# SPDX-License-Identifier: Apache-2.0
# Runs Kubewright on a laptop behind a slow link. The other hosts reach the fake internet at full speed.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

. benchmarks/Support/lab.sh
. Tests/Internet/internet.sh

lab=wan network=172.30.109
rate=${RATE:-20} delay=${DELAY:-50}
former=1.33.4
wire=

cut_wire() {
  [ -n "$wire" ] || return 0
  kill -- "-$wire" || :
  within 10 sh -c "! pgrep --pgroup $wire >/dev/null"
  wire=
}

clean_up() {
  internet_down
  cut_wire
  remove_hosts
}

# shape DELAY leads the laptop's port through wirefilter, because not every kernel has netem.
shape() {
  cut_wire
  if ! ip -n "$namespace" link show dev near >/dev/null 2>&1; then
    ip -n "$namespace" link add name home type bridge
    for tap in near far; do
      ip -n "$namespace" tuntap add dev $tap mode tap
      tc -n "$namespace" qdisc add dev $tap root tbf rate "${rate}mbit" burst 32k latency 50ms
    done
    ip -n "$namespace" link set dev far master management up
    ip -n "$namespace" link set dev near master home up
    # m0 is the port of the topology's first host, the laptop.
    # This machine stays on the laptop's side, so that starting a command there costs no round trip.
    for port in m0 operator; do ip -n "$namespace" link set dev $port master home; done
    ip -n "$namespace" link set dev home up
  fi
  # dpipe makes a process group.
  ip netns exec "$namespace" dpipe vde_plug tap://near = wirefilter --delay $(($1 / 2)) = vde_plug tap://far \
    </dev/null >"$work/wire.log" 2>&1 &
  wire=$!
  within 20 on laptop ping -c 1 -W 1 "$network.11" >/dev/null
}

# The fake internet packs and hashes a file on the first request. Real sites do that in advance.
warm_sites() {
  local folder urls=(
    "github.com/etcd-io/etcd/releases/download/v$(etcd_release)/SHA256SUMS"
    # All releases have the same archive.
    github.com/containernetworking/plugins/releases/download/v1.9.1/cni-plugins-linux-amd64-v1.9.1.tgz.sha256
  )
  for folder in "$internet"/content/kubernetes/*; do
    urls+=("dl.k8s.io/${folder##*/}"/bin/linux/amd64/kube{let,-proxy,-apiserver,-controller-manager,-scheduler}.sha256)
  done
  on laptop curl -fsSL --fail-early "${urls[@]/#/https://}"
}

set_up_laptop() {
  on laptop sh -c 'cat >/usr/local/bin/kubewright && chmod 0755 /usr/local/bin/kubewright' <"$kubewright"
  on laptop sh -c 'mkdir -p /root/.ssh && ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519 \
    && cat /root/.ssh/id_ed25519.pub' >"$work/key.pub"
  for node in $nodes; do
    on "$node" sh -c 'cat >>/root/.ssh/authorized_keys' <"$work/key.pub"
    on laptop ssh -q -o StrictHostKeyChecking=accept-new "$network.1${node#node-}" true
  done
  for machine in laptop $nodes; do connect "$machine"; done
  warm_sites
}

# new_hosts COUNT: a laptop whose link is still fast, and hosts that have a container runtime and nothing else.
new_hosts() {
  clean_up
  start_hosts "$1" "name: laptop, address: $network.9"
  say "starting the fake internet"
  serve_internet "$network"
  quietly set_up_laptop
}

# write_spec VERSION CONTROL-PLANES [LINE [DELIVERY]]
write_spec() {
  {
    printf 'apiVersion: kubewright/v1alpha1\nkind: Cluster\nmetadata: {name: wan}\nspec:\n'
    printf '  %s\n' "kubernetes: {version: v$1}" "etcd: {version: $(etcd_release)}" \
      'addons: {dns: {type: none}}' 'network: {policy: none}' "${3:-}" \
      "artifacts: {$(stand_in_digests), delivery: ${4:-download}}" hosts:
    for node in $nodes; do
      address=$network.1${node#node-} roles=worker
      [ "${node#node-}" -gt "$2" ] || roles='etcd, control-plane, worker'
      echo "    - {name: $node, ssh: {address: $address, user: root}, nodeIP: $address, roles: [$roles]}"
    done
  } | on laptop sh -c 'cat >/root/cluster.yaml'
}

on_laptop() { on laptop env -C /root HOME=/root "$@"; }

plan() { on_laptop kubewright plan; }

up() { on_laptop kubewright up --yes --no-verify; }

# traffic rx|tx prints the bytes from or to the laptop.
traffic() { ip -n "$namespace" -j -s link show dev far | jq ".[0].stats64.$1.bytes"; }

# over_link WHAT COMMAND... is `measure` with the traffic of the link.
over_link() {
  local from to
  from=$(traffic rx) to=$(traffic tx)
  timed "${@:2}"
  from=$(calculate 2 "($(traffic rx) - $from) / 1e6") to=$(calculate 2 "($(traffic tx) - $to) / 1e6")
  report "$1" "$from MB from the laptop, $to MB to it"
}
