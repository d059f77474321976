# SPDX-License-Identifier: Apache-2.0
# Installs and upgrades with kubeadm from the laptop. Hosts download its binaries, and its images as compressed
# archives.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

. benchmarks/Support/kubeadm.sh

site=$internet/content/charts

publish_images() {
  make_server_images
  for name in kube-apiserver kube-controller-manager kube-scheduler kube-proxy etcd; do
    gzip -1 -c "$work/images/$name.tar" >"$site/$name-$tested_version.tgz"
  done
  tar -C "$release_programs" -czhf "$site/plugins.tgz" bridge host-local loopback portmap
}

# offer_release VERSION: kubeadm gets this release next, with the etcd that Kubewright gets.
offer_release() {
  use_release "$1"
  [ -e "$site/etcd-v$1.tgz" ] || preparing "making kubeadm's images of $1" publish_images
}

# kubeadm_hosts COUNT CONTROL-PLANES: new hosts with the units and settings of kubeadm's packages.
kubeadm_hosts() {
  new_hosts "$1"
  control_planes=$2
  quietly on_all configure
  on laptop sh -c 'printf "ControlMaster auto\nControlPath /run/ssh-%%C\nControlPersist 900\n" >/root/.ssh/config'
}

# shellcheck disable=SC2086 # a list of names
on_all() { together "$1" $nodes; }

is_control_plane() { [ "${1#node-}" -le "$control_planes" ]; }

# over_ssh COMMAND...: its commands go from the laptop, over one connection to each host.
over_ssh() (
  # shellcheck disable=SC2317 # COMMAND calls it
  on() { "$kubewright" lab exec -f "$topology" laptop -- ssh "$network.1${1#node-}" "$(printf '%q ' "${@:2}")"; }
  "$@"
)

# download HOST gets only what the host needs, all at the same time. A running kubelet stays until its node is drained.
download() {
  local programs='kubeadm kubelet' images=kube-proxy
  [ "$1" != node-1 ] || programs+=' kubectl'
  if is_control_plane "$1"; then images+=' kube-apiserver kube-controller-manager kube-scheduler etcd'; fi
  on "$1" sh -es "$tested_version" "$programs" "$images" <<'END'
for name in $2; do
  file=/usr/bin/$name
  [ "$name" != kubelet ] || [ ! -e "$file" ] || file=$file.new
  curl -fsSLo "$file" "https://dl.k8s.io/$1/bin/linux/amd64/$name" && chmod 0755 "$file" &
  processes="$processes $!"
done
for name in $3; do
  [ "$name" != etcd ] || [ ! -d /var/lib/etcd/member ] || continue
  curl -fsS "https://charts.example/$name-$1.tgz" | gzip -d | ctr -n k8s.io images import --all-platforms - &
  processes="$processes $!"
done
[ -e /opt/cni/bin/bridge ] || curl -fsS https://charts.example/plugins.tgz | tar -xz -C /opt/cni/bin
for process in $processes; do wait "$process"; done
END
}

install_with_kubeadm() {
  on_all download
  mark "all hosts have their programs and images"
  create_ready_cluster "$control_planes"
}

# A busy API server may drop a request, and an operator would repeat the command.
patient_kubectl() { within 2 their_kubectl "$@"; }

# The steps of "Upgrading kubeadm clusters" in Kubernetes' documentation, one node at a time as with Kubewright. In
# kubeadm's favor, all hosts download at once, `upgrade plan` is left out, and etcd and the certificates stay.
upgrade_with_kubeadm() {
  local node flags=(--etcd-upgrade=false --certificate-renewal=false --ignore-preflight-errors=all)
  on_all download
  mark "all hosts have their programs and images"
  for node in $(seq -f node-%g "$control_planes"); do
    case $node in
      node-1) on "$node" kubeadm upgrade apply "$tested_version" --yes "${flags[@]}" ;;
      *) on "$node" kubeadm upgrade node "${flags[@]}" ;;
    esac 2>&1 | while IFS= read -r line; do
      case $line in *WARNING* | *'Waiting for'* | *'upgraded successfully'*) mark "$node: $line" ;; *) echo "$line" ;; esac
    done
  done
  for node in $nodes; do
    is_control_plane "$node" || within 2 on "$node" kubeadm upgrade node "${flags[@]}"
    patient_kubectl drain "$node" --ignore-daemonsets --timeout=300s
    mark "$node is drained"
    on "$node" sh -c 'mv /usr/bin/kubelet.new /usr/bin/kubelet && systemctl daemon-reload && systemctl restart kubelet'
    patient_kubectl wait "node/$node" --timeout=300s "--for=jsonpath={.status.nodeInfo.kubeletVersion}=$tested_version"
    patient_kubectl wait "node/$node" --timeout=300s --for=condition=Ready
    patient_kubectl uncordon "$node"
    mark "$node is Ready"
  done
  patient_kubectl --namespace kube-system rollout status daemonset/kube-proxy --timeout=300s
  mark "kube-proxy is rolled out"
}
