# SPDX-License-Identifier: Apache-2.0
# A cluster made by hand on lab hosts, with the steps of a guide for Arista switches: one CA for
# everything, which also signs the tokens, hyperkube as systemd services, and all files in
# /mnt/flash/k8s. It can have several control planes, whose components use the servers on their own
# host. As on switches, nodes have addresses on their loopback interface, and connections come from
# other ones. On hosts with an even number, components read their settings from `--config` files, as
# in "Kubernetes the hard way". The script that sources this file sets `work` and `topology`, lists
# the artifacts in $work/programs, and puts the directory with the binaries of Kubernetes into
# `kubernetes`.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

flash=/mnt/flash/k8s
nodes=10.20.30

# certify NAME COMMON-NAME ORGANIZATION [NAMES]: a key and a certificate in the current directory.
certify() {
  request "$2" "$3" Kubernetes | cfssl gencert -ca=ca.pem -ca-key=ca-key.pem -config=ca-config.json -hostname="${4:-}" \
    -profile=kubernetes - | cfssljson -bare "$1"
}

request() {
  printf '{"CN": "%s", "key": {"algo": "rsa", "size": 2048}, "names": [{"C": "UK", "L": "London", "O": "%s", "OU": "%s"}]}' "$@"
}

# access NAME USER SERVER: a kubeconfig with the certificate of that name.
access() {
  set -- "$1" "$2" "$kubernetes/kubectl config --kubeconfig=$1.kubeconfig" "$3"
  $3 set-cluster kubernetes --certificate-authority=ca.pem --embed-certs=true --server="https://$4:6443"
  $3 set-credentials "$2" --client-certificate="$1.pem" --client-key="$1-key.pem" --embed-certs=true
  $3 set-context default --cluster=kubernetes --user="$2"
  $3 use-context default
}

# is_control HOST: whether the host is one of the first $controls hosts.
is_control() {
  [ "${1#node-}" -le "$controls" ]
}

# make_certificates HOST...: for the API servers and the kubelets.
make_certificates() {
  cat >ca-config.json <<END
{"signing": {"default": {"expiry": "26280h"}, "profiles": {"kubernetes": {
  "usages": ["signing", "key encipherment", "server auth", "client auth"], "expiry": "26280h"}}}}
END
  request Kubernetes Kubernetes CA | cfssl gencert -initca - | cfssljson -bare ca
  certify kubernetes kubernetes Kubernetes "$(for net in "$nodes" "$network"; do
    seq -f "$net.1%g" "$controls"
  done | paste -s -d ,),10.10.0.1,127.0.0.1,kubernetes.default"
  certify admin admin system:masters
  access admin admin 127.0.0.1
  certify kube-proxy system:kube-proxy system:node-proxier
  for host in "$@"; do
    # Workers depend on the first control plane.
    server=127.0.0.1
    is_control "$host" || server=$nodes.11
    certify "$host" "system:node:$host" system:nodes "$host,$nodes.1${host#node-}"
    access "$host" "system:node:$host" "$server"
    access kube-proxy kube-proxy "$server"
    mv kube-proxy.kubeconfig "$host-proxy.kubeconfig"
  done
  cat >encryption-config.yaml <<END
kind: EncryptionConfig
apiVersion: v1
resources:
  - resources:
      - secrets
    providers:
      - aescbc:
          keys:
            - name: key
              secret: $(head -c 32 /dev/urandom | base64)
      - identity: {}
END
}

# equip HOST ALL-HOSTS...: binaries, and a pod network by hand.
equip() {
  host=$1 number=${1#node-} names='' routes=''
  shift
  for other in "$@"; do
    names="$names$nodes.1${other#node-} $other\n"
    for net in "10.16.${other#node-}.0/24" "$nodes.1${other#node-}"; do
      [ "$other" = "$host" ] || routes="$routes ip route replace $net via $network.1${other#node-};"
    done
  done
  on "$host" sh -s <<END
set -e
apt-get update -qq
apt-get install -y -qq --no-install-recommends containerd iptables conntrack socat ethtool kmod
mkdir -p /opt/cni/bin /etc/cni/net.d /etc/containerd $flash/var/lib/etcd $flash/var/lib/kubelet \
  $flash/var/lib/kube-proxy $flash/var/lib/kubernetes $flash/etc/etcd $flash/var/log
sed -i '/ node-/d' /etc/hosts
printf '$names' >>/etc/hosts
ip address replace $nodes.1$number/32 dev lo
cat >/etc/cni/net.d/10-hand.conflist <<FILE
{"cniVersion": "0.3.1", "name": "hand", "plugins": [{"type": "bridge", "bridge": "cni0", "isGateway": true,
  "ipMasq": true, "hairpinMode": true, "ipam": {"type": "host-local", "ranges": [[{"subnet": "10.16.$number.0/24"}]],
  "routes": [{"dst": "0.0.0.0/0"}]}}, {"type": "portmap", "capabilities": {"portMappings": true}}]}
FILE
cat >/etc/containerd/config.toml <<FILE
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$(program pause.tar version)"
  restrict_oom_score_adj = true
FILE
systemctl restart containerd
sysctl -qw net.ipv4.ip_forward=1
iptables -P FORWARD ACCEPT
$routes
# Since Kubernetes 1.17, this is all that hyperkube is.
printf '#!/bin/sh\nname=\$1\nshift\nexec "\${0%%/*}/\$name" "\$@"\n' >$flash/hyperkube
chmod 0755 $flash/hyperkube
END
  programs='kubelet kube-proxy'
  if is_control "$host"; then programs="$programs kube-apiserver kube-controller-manager kube-scheduler kubectl"; fi
  for name in $programs; do
    on "$host" sh -c "cat >$flash/$name && chmod 0755 $flash/$name" <"$kubernetes/$name"
  done
  for name in bridge host-local loopback portmap; do
    on "$host" sh -c "cat >/opt/cni/bin/$name && chmod 0755 /opt/cni/bin/$name" <"$(program $name)"
  done
  for name in pause busybox; do
    on "$host" ctr -n k8s.io images import --all-platforms - <"$(program $name.tar)"
  done
}

# service HOST NAME COMMAND...: a unit as the guide writes it.
service() {
  host=$1 name=$2
  shift 2
  {
    printf '[Unit]\nDescription=%s\n\n[Service]\nExecStart=%s' "$name" "$1"
    shift
    printf ' \\\n  %s' "$@"
    printf '\nRestart=on-failure\nRestartSec=5\n\n[Install]\nWantedBy=multi-user.target\n'
  } | on "$host" sh -c "cat >/etc/systemd/system/$name.service
    systemctl daemon-reload && systemctl enable --now $name"
}

# start_etcd HOST: a member of etcd.
start_etcd() {
  server=$nodes.1${1#node-}
  tar -c ca.pem kubernetes.pem kubernetes-key.pem | on "$1" tar -xC $flash/etc/etcd
  on "$1" sh -c "cat >$flash/etcd && chmod 0755 $flash/etcd" <"$(program etcd)"
  keys=$flash/etc/etcd
  service "$1" etcd $flash/etcd "--name $1" --cert-file=$keys/kubernetes.pem --key-file=$keys/kubernetes-key.pem \
    --peer-cert-file=$keys/kubernetes.pem --peer-key-file=$keys/kubernetes-key.pem --trusted-ca-file=$keys/ca.pem \
    --peer-trusted-ca-file=$keys/ca.pem --peer-client-cert-auth --client-cert-auth \
    "--initial-advertise-peer-urls https://$server:2380" "--listen-peer-urls https://$server:2380" \
    "--listen-client-urls https://$server:2379,http://127.0.0.1:2379" "--advertise-client-urls https://$server:2379" \
    '--initial-cluster-token etcd-cluster-0' '--initial-cluster-state new' --data-dir=$flash/var/lib/etcd \
    "--initial-cluster $(seq "$controls" | sed "s|.*|node-&=https://$nodes.1&:2380|" | paste -s -d ,)"
}

# start_control_plane HOST: its API server, controller manager and scheduler.
start_control_plane() {
  server=$nodes.1${1#node-}
  tar -c ca.pem ca-key.pem kubernetes.pem kubernetes-key.pem encryption-config.yaml \
    | on "$1" tar -xC $flash/var/lib/kubernetes
  keys=$flash/var/lib/kubernetes
  service "$1" kube-apiserver "$flash/hyperkube kube-apiserver" \
    --admission-control=NamespaceLifecycle,NodeRestriction,LimitRanger,ServiceAccount,DefaultStorageClass,ResourceQuota \
    "--advertise-address=$server" --allow-privileged=true --apiserver-count=3 --audit-log-maxage=30 \
    --audit-log-maxbackup=3 --audit-log-maxsize=100 --audit-log-path=$flash/var/log/audit.log \
    --authorization-mode=Node,RBAC --bind-address=0.0.0.0 --client-ca-file=$keys/ca.pem --enable-swagger-ui=true \
    --etcd-cafile=$keys/ca.pem --etcd-certfile=$keys/kubernetes.pem --etcd-keyfile=$keys/kubernetes-key.pem \
    "--etcd-servers=https://$server:2379" --event-ttl=1h \
    --experimental-encryption-provider-config=$keys/encryption-config.yaml --insecure-bind-address=127.0.0.1 \
    --kubelet-certificate-authority=$keys/ca.pem --kubelet-client-certificate=$keys/kubernetes.pem \
    --kubelet-client-key=$keys/kubernetes-key.pem --kubelet-https=true --runtime-config=api/all=true \
    --service-account-key-file=$keys/ca-key.pem --service-cluster-ip-range=10.10.0.0/22 \
    --service-node-port-range=30000-32767 --tls-cert-file=$keys/kubernetes.pem \
    --tls-private-key-file=$keys/kubernetes-key.pem --v=2
  service "$1" kube-controller-manager "$flash/hyperkube kube-controller-manager" --address=0.0.0.0 \
    --cluster-cidr=10.16.0.0/16 --cluster-name=kubernetes --cluster-signing-cert-file=$keys/ca.pem \
    --cluster-signing-key-file=$keys/ca-key.pem --leader-elect=true --master=http://127.0.0.1:8080 \
    --root-ca-file=$keys/ca.pem --service-account-private-key-file=$keys/ca-key.pem \
    --service-cluster-ip-range=10.10.0.0/22 --v=2
  service "$1" kube-scheduler "$flash/hyperkube kube-scheduler" --leader-elect=true --master=http://127.0.0.1:8080 --v=2
}

# start_node HOST: its kubelet and kube-proxy.
start_node() {
  tar -c "$1.pem" "$1-key.pem" | on "$1" tar -xC $flash/var/lib/kubelet
  on "$1" sh -c "cat >$flash/var/lib/kubernetes/ca.pem" <ca.pem
  on "$1" sh -c "cat >$flash/var/lib/kubelet/kubeconfig" <"$1.kubeconfig"
  on "$1" sh -c "cat >$flash/var/lib/kube-proxy/kubeconfig" <"$1-proxy.kubeconfig"
  if [ $((${1#node-} % 2)) = 0 ]; then
    start_configured_node "$1"
    return
  fi
  service "$1" kubelet "$flash/hyperkube kubelet" --anonymous-auth=false --authorization-mode=Webhook \
    --client-ca-file=$flash/var/lib/kubernetes/ca.pem --cloud-provider= --fail-swap-on=False --cluster-dns=10.10.0.10 \
    --cluster-domain=cluster.local --container-runtime=remote \
    --container-runtime-endpoint=unix:///run/containerd/containerd.sock --image-pull-progress-deadline=2m \
    --kubeconfig=$flash/var/lib/kubelet/kubeconfig --network-plugin=cni --pod-cidr=10.16.0.0/16 --register-node=true \
    --runtime-request-timeout=15m "--tls-cert-file=$flash/var/lib/kubelet/$1.pem" \
    "--tls-private-key-file=$flash/var/lib/kubelet/$1-key.pem" --v=2
  service "$1" kube-proxy "$flash/hyperkube kube-proxy" --cluster-cidr=10.16.0.0/16 \
    --kubeconfig=$flash/var/lib/kube-proxy/kubeconfig --proxy-mode=iptables --conntrack-max-per-core=0 --conntrack-min=0 \
    --conntrack-tcp-timeout-close-wait=0 --conntrack-tcp-timeout-established=0 --v=2
}

# start_configured_node HOST: the same with settings in files.
start_configured_node() {
  on "$1" sh -c "cat >$flash/var/lib/kubelet/kubelet-config.yaml" <<END
kind: KubeletConfiguration
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: true
  x509:
    clientCAFile: "$flash/var/lib/kubernetes/ca.pem"
authorization:
  mode: Webhook
clusterDomain: "cluster.local"
clusterDNS:
  - "10.10.0.10"
failSwapOn: false
podCIDR: "10.16.0.0/16"
runtimeRequestTimeout: "15m"
tlsCertFile: "$flash/var/lib/kubelet/$1.pem"
tlsPrivateKeyFile: "$flash/var/lib/kubelet/$1-key.pem"
END
  on "$1" sh -c "cat >$flash/var/lib/kube-proxy/kube-proxy-config.yaml" <<END
kind: KubeProxyConfiguration
apiVersion: kubeproxy.config.k8s.io/v1alpha1
clientConnection:
  kubeconfig: "$flash/var/lib/kube-proxy/kubeconfig"
mode: "iptables"
clusterCIDR: "10.16.0.0/16"
conntrack: {maxPerCore: 0, min: 0, tcpCloseWaitTimeout: 0s, tcpEstablishedTimeout: 0s}
END
  service "$1" kubelet "$flash/hyperkube kubelet" --config=$flash/var/lib/kubelet/kubelet-config.yaml \
    --container-runtime=remote --container-runtime-endpoint=unix:///run/containerd/containerd.sock \
    --image-pull-progress-deadline=2m --kubeconfig=$flash/var/lib/kubelet/kubeconfig --network-plugin=cni \
    --register-node=true --v=2
  service "$1" kube-proxy "$flash/hyperkube kube-proxy" --config=$flash/var/lib/kube-proxy/kube-proxy-config.yaml
}

# by_hand COMMAND...: kubectl without credentials, on the port that asks for none.
by_hand() {
  on node-1 $flash/kubectl -s http://127.0.0.1:8080 "$@"
}

# are_ready COUNT: whether so many nodes are.
are_ready() {
  [ "$(by_hand get nodes --no-headers 2>/dev/null | grep -c ' Ready ')" = "$1" ]
}

# make_by_hand NETWORK COUNT HOST...: the first hosts are control planes with a member of etcd, as many as COUNT. The
# hosts are connected by the addresses NETWORK.11, .12 and so on.
make_by_hand() {
  network=$1 controls=$2
  shift 2
  mkdir "$work/k8s"
  (
    set -e
    cd "$work/k8s"
    make_certificates "$@"
    waiting=
    for host in "$@"; do
      equip "$host" "$@" &
      waiting="$waiting $!"
    done
    for process in $waiting; do wait "$process"; done
    for host in $(seq -f node-%g "$controls"); do start_etcd "$host"; done
    for host in $(seq -f node-%g "$controls"); do start_control_plane "$host"; done
    within 60 by_hand get --raw /healthz >/dev/null 2>&1
    by_hand apply -f - <<END
apiVersion: rbac.authorization.k8s.io/v1beta1
kind: ClusterRole
metadata:
  name: system:kube-apiserver-to-kubelet
  labels: {kubernetes.io/bootstrapping: rbac-defaults}
  annotations: {rbac.authorization.kubernetes.io/autoupdate: "true"}
rules: [{apiGroups: [""], resources: [nodes/proxy, nodes/stats, nodes/log, nodes/spec, nodes/metrics], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1beta1
kind: ClusterRoleBinding
metadata: {name: "system:kube-apiserver"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kube-apiserver-to-kubelet"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: kubernetes}]
END
    for host in "$@"; do start_node "$host"; done
    within 90 are_ready $#
  )
}
