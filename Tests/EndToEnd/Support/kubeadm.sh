# SPDX-License-Identifier: Apache-2.0
# A cluster made by the real kubeadm on lab hosts. The script that sources this file sets `work` and
# `topology`, and lists the artifacts in $work/programs.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

. Tests/EndToEnd/Support/image.sh

# A script may set another release, whose binaries are in the directory $release_programs.
tested_version=v1.20.2 pause_image=k8s.gcr.io/pause:3.2 kubeadm_api=kubeadm.k8s.io/v1beta2 release_programs=
# kubeadm chooses etcd's flags by this tag.
etcd_tag=3.4.13-0
# A script may also set the endpoint, the key `etcd` of kubeadm's ClusterConfiguration, and more of its keys.
endpoint=api.test:6443 etcd_settings='' more_settings=''

# use_release VERSION gives kubeadm that release, and the CNI plugins and the etcd that Kubewright gets.
use_release() {
  tested_version=v$1 release_programs=$work/release-$1 etcd_tag=$(etcd_release)-0 kubeadm_api=kubeadm.k8s.io/v1beta4
  rm -rf "$work/images" "$work/root" "$release_programs"
  mkdir "$work/images" "$release_programs"
  ln -s "$(release "$1")"/* "$(network_plugins)"/* "$(etcd_programs)/etcd" "$release_programs"
}

# program NAME [KEY] prints the path of a binary or an image archive for that release, or another KEY of it.
# Other tests leave some in directories and mirrors, and pause images of other releases.
program() {
  if [ -n "$release_programs" ] && [ -x "$release_programs/$1" ]; then
    echo "$release_programs/$1"
    return
  fi
  jq -r --arg name "$1" --arg key "${2:-path}" --arg pause "$pause_image" '[.[] | select(.name == $name and .architecture == "amd64"
    and (.source | test("^(folder|mirror)") | not)
    and (.name != "pause.tar" or .version == $pause))][-1][$key]' "$work/programs"
}

# copy ROOT FILE...: the files and their libraries, in the same directories below ROOT.
copy() {
  root=$1
  shift
  for file in "$@" $(ldd "$@" 2>/dev/null | grep -o '/[^ :]*' | sort -u); do
    mkdir -p "$root$(dirname "$file")"
    cp -L "$file" "$root$file"
  done
}

# make_server_images builds the images that kubeadm asks for from local binaries.
make_server_images() {
  for name in kube-apiserver kube-controller-manager kube-scheduler kube-proxy etcd; do
    install -D -m 0755 "$(program $name)" "$work/root/$name/usr/local/bin/$name"
    mkdir "$work/root/$name/tmp"
    # The binaries of conda-forge need the loader, but no library.
    [ -z "$release_programs" ] || copy "$work/root/$name" /lib64/ld-linux-x86-64.so.2
  done
  # Debian's etcd needs libraries. kube-proxy calls iptables, which loads its extensions.
  copy "$work/root/etcd" "$(program etcd)"
  root=$work/root/kube-proxy
  copy "$root" /usr/sbin/xtables-nft-multi /usr/lib/*-linux-gnu/xtables/*.so
  for name in iptables iptables-save iptables-restore ip6tables ip6tables-save ip6tables-restore; do
    ln -s xtables-nft-multi "$root/usr/sbin/$name"
  done
  for reference in $("$(program kubeadm)" config images list --kubernetes-version "$tested_version"); do
    name=${reference##*/}
    name=${name%:*}
    [ "$name" != etcd ] || reference=${reference%:*}:$etcd_tag
    [ ! -d "$work/root/$name" ] || image "$reference" "$work/root/$name" >"$work/images/$name.tar"
  done
}

# make_images: all that hosts without a registry need.
make_images() {
  make_server_images
  cp "$(program pause.tar)" "$(program busybox.tar)" "$work/images"
}

# prepare HOST: what kubeadm expects there, as its packages would put it.
prepare() {
  on "$1" sh -c 'apt-get update -qq
    apt-get install -y -qq --no-install-recommends containerd iptables conntrack socat ethtool kmod'
  install_programs "$1"
}

# install_programs HOST: the same on a host that has a container runtime.
install_programs() {
  for name in kubelet kubeadm kubectl; do
    on "$1" sh -c "cat >/usr/bin/$name && chmod 0755 /usr/bin/$name" <"$(program $name)"
  done
  configure "$1"
  for name in bridge host-local loopback portmap; do
    on "$1" sh -c "cat >/opt/cni/bin/$name && chmod 0755 /opt/cni/bin/$name" <"$(program $name)"
  done
  for file in "$work"/images/*.tar; do on "$1" ctr -n k8s.io images import --all-platforms - <"$file"; done
}

# configure HOST: the units and settings of those packages.
configure() {
  # kubeadm asks the runtime by crictl, which Debian does not have.
  on "$1" sh -c 'printf "#!/bin/sh\nexit 0\n" >/usr/bin/crictl && chmod 0755 /usr/bin/crictl && mkdir -p /opt/cni/bin'
  on "$1" sh -s "$pause_image" <<'END'
set -e
mkdir -p /etc/containerd /etc/systemd/system/kubelet.service.d
cat >/etc/containerd/config.toml <<FILE
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$1"
  restrict_oom_score_adj = true
FILE
cat >/lib/systemd/system/kubelet.service <<'FILE'
[Unit]
Description=kubelet: The Kubernetes Node Agent
[Service]
ExecStart=/usr/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=1
[Install]
WantedBy=multi-user.target
FILE
cat >/etc/systemd/system/kubelet.service.d/10-kubeadm.conf <<'FILE'
[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
FILE
systemctl daemon-reload
systemctl enable kubelet
systemctl restart containerd
END
}

# read_subnets COUNT writes each node's name and pod network to $work/subnets, and fails unless COUNT nodes have one.
read_subnets() {
  on node-1 kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes \
    -o 'jsonpath={range .items[*]}{.metadata.name}{" "}{.spec.podCIDR}{"\n"}{end}' >"$work/subnets" \
    && [ "$(grep -c / "$work/subnets")" = "$1" ]
}

# route_pods HOST: a pod network by hand.
route_pods() {
  routes=
  while read -r other subnet; do
    case $other in
      "$1") own=$subnet ;;
      *) routes="$routes ip route replace $subnet via $network.1${other#node-} &&" ;;
    esac
  done <"$work/subnets"
  on "$1" sh -s <<END
mkdir -p /etc/cni/net.d
cat >/etc/cni/net.d/10-hand.conflist <<FILE
{"cniVersion": "0.3.1", "name": "hand", "plugins": [{"type": "bridge", "bridge": "cni0", "isGateway": true,
  "ipMasq": true, "hairpinMode": true, "ipam": {"type": "host-local", "ranges": [[{"subnet": "$own"}]],
  "routes": [{"dst": "0.0.0.0/0"}]}}, {"type": "portmap", "capabilities": {"portMappings": true}}]}
FILE
$routes true
END
}

# kubeadm encrypts the CAs' keys with this key while they are in the API.
certificate_key=$(printf '%064d' 7)

# join HOST FLAGS...
join() {
  host=$1
  shift
  on "$host" kubeadm join "$endpoint" --token abcdef.0123456789abcdef --cri-socket /run/containerd/containerd.sock \
    --discovery-token-unsafe-skip-ca-verification --ignore-preflight-errors=all "$@"
}

# together FUNCTION HOST... calls the function for all hosts at the same time.
together() (
  action=$1 processes=
  shift
  for host in "$@"; do
    "$action" "$host" &
    processes="$processes $!"
  done
  for process in $processes; do wait "$process" || exit 1; done
)

name_control_planes() {
  for number in $(seq "$count"); do echo "$network.1$number api.test"; done | on "$1" sh -c 'cat >>/etc/hosts'
}

# create_cluster NETWORK COUNT HOST...: the first hosts are control planes with a member of etcd, as many as COUNT, and
# the others are workers. They have the addresses NETWORK.11, .12 and so on. The name api.test stands for all control
# planes, as in a DNS without a load balancer.
create_cluster() {
  network=$1 count=$2 etcd="{local: {imageTag: $etcd_tag}}"
  etcd=${etcd_settings:-$etcd}
  shift 2
  together name_control_planes "$@" || return 1
  on "$1" sh -c 'cat >/root/kubeadm.yaml' <<END
apiVersion: $kubeadm_api
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $network.11}
bootstrapTokens: [{token: abcdef.0123456789abcdef}]
nodeRegistration: {criSocket: /run/containerd/containerd.sock}
certificateKey: "$certificate_key"
---
apiVersion: $kubeadm_api
kind: ClusterConfiguration
kubernetesVersion: $tested_version
etcd: $etcd
controlPlaneEndpoint: $endpoint
networking: {podSubnet: 10.200.0.0/16, serviceSubnet: 10.90.0.0/16}$more_settings
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: {maxPerCore: 0, min: 0, tcpCloseWaitTimeout: 0s, tcpEstablishedTimeout: 0s}
END
  # Later releases choose systemd, which this containerd does not use.
  [ -z "$release_programs" ] || on "$1" sh -c 'cat >>/root/kubeadm.yaml' <<END
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
END
  on "$1" kubeadm init --config /root/kubeadm.yaml --upload-certs --ignore-preflight-errors=all \
    --skip-phases=addon/coredns || return 1
  joining=
  for host in "$@"; do
    [ "$host" != "$1" ] || continue
    if [ "${host#node-}" -le "$count" ]; then
      # One after the other, because etcd accepts one new member at a time.
      join "$host" --control-plane --certificate-key "$certificate_key" \
        --apiserver-advertise-address "$network.1${host#node-}" || return 1
    else
      join "$host" &
      joining="$joining $!"
    fi
  done
  for process in $joining; do wait "$process" || return 1; done
  # Kubernetes 1.20 can leave clients of this server without news after etcd had no leader, as during the first join.
  [ "$count" = 1 ] || [ -n "$release_programs" ] || on "$1" pkill -9 kube-apiserver
  within 60 read_subnets $# && together route_pods "$@"
}
