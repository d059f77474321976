# SPDX-License-Identifier: Apache-2.0
# Sets up the hosts of benchmarks/wan for kubeadm, and defines install_with_kubeadm, whose commands go from the laptop
# over one SSH connection to each host.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

for machine in laptop $nodes; do connect "$machine"; done
. Tests/EndToEnd/Support/kubeadm.sh
# shellcheck disable=SC2034 # read by kubeadm.sh
tested_version=v$version pause_image=registry.k8s.io/pause:3.10.1 kubeadm_api=kubeadm.k8s.io/v1beta4
release_programs=$(release "$version")
"$kubewright" artifacts build --kubernetes v1.20.2 --clients --yes >/dev/null 2>&1
"$kubewright" artifacts list -o json >"$work/programs"
mkdir "$work/images"
make_images 2>/dev/null
site=$internet/content/charts
for name in kube-apiserver kube-controller-manager kube-scheduler kube-proxy etcd; do
  gzip -c "$work/images/$name.tar" >"$site/$name.tgz"
done
tar -C "$(network_plugins)" -czhf "$site/plugins.tgz" .
for node in $nodes; do configure "$node" >/dev/null 2>&1; done
"$kubewright" lab exec -f "$topology" laptop -- \
  sh -c 'printf "ControlMaster auto\nControlPath /run/ssh-%%C\nControlPersist 60\n" >/root/.ssh/config'
shape "$delay"

on() {
  target=$network.1${1#node-}
  shift
  words=
  for word; do words="$words '$(printf %s "$word" | sed "s/'/'\\\\''/g")'"; done
  "$kubewright" lab exec -f "$topology" laptop -- ssh "$target" "$words"
}

# download HOST IMAGE...
download() {
  host=$1
  shift
  on "$host" sh -s "$version" "$@" <<'END'
for name in kubelet kubeadm kubectl; do
  curl -fsSLo /usr/bin/$name "https://dl.k8s.io/v$1/bin/linux/amd64/$name" && chmod 0755 /usr/bin/$name &
done
shift
curl -fsS https://charts.example/plugins.tgz | tar -xz -C /opt/cni/bin &
for name; do curl -fsS "https://charts.example/$name.tgz" | gzip -d | ctr -n k8s.io images import --all-platforms - & done
wait
END
}

install_with_kubeadm() {
  download node-2 kube-proxy &
  second=$!
  download node-3 kube-proxy &
  download node-1 kube-proxy kube-apiserver kube-controller-manager kube-scheduler etcd
  wait $second $!
  create_cluster "$network" 1 node-1 node-2 node-3 || return 1
  on node-1 kubectl --kubeconfig /etc/kubernetes/admin.conf wait --for=condition=Ready --timeout=300s node --all
}
