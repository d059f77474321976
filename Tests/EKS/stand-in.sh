# SPDX-License-Identifier: Apache-2.0
# EKS and EC2 for a lab: started, stopped, and what a test asks of them.
# Sourced by the scenarios in Tests/EndToEnd/aws, after scenario.sh; see README.md beside this file.
# shellcheck shell=sh disable=SC2154,SC2100 # scenario.sh and the scenario set the variables

eks=Tests/EKS
# What the cloud tells of: EKS's cluster has the name that tokens are for.
cluster=eks-worker
region=us-west-2
control_plane=$network.11
operator=$network.1
workers="worker-1=$network.12=10.244.101.0/24 worker-2=$network.13=10.244.102.0/24"
cloud_url=http://$operator:4566
service_network=10.100.0.0/16
services='sts eks ec2 iam rolesanywhere ssm'
state=$work/eks
fakes=
spec=$work/control-plane.yaml
ca=$work/.kubewright/eks/pki/authorities/cluster

# KEEP_LOGS=DIRECTORY: keeps the servers' logs and responses there.
keep_logs() {
  [ -z "${KEEP_LOGS:-}" ] || { lab down && cp -r "$work" "$KEEP_LOGS"; }
}

at_exit 'stand_in_down; keep_logs'

# The lab's first host alone, as etcd and control plane, with EKS's own service network. EKS restricts no pods.
control_plane_spec() {
  lab spec --kubernetes "$kubernetes" "$@" | awk -v services="$service_network" '
    /^metadata:/ {print "metadata: {name: eks}"; next}
    /^  controlPlane:/ {sub(/[{]/, "{podSecurity: privileged, ")}
    /^  network:/ {next}
    /^  hosts:/ {print "  network: {serviceCIDR: \"" services "\", cni: {type: none}}"}
    /^    - name:/ {hosts++}
    hosts > 1 {next}
    /roles:/ {print "      roles: [etcd, control-plane]"; next}
    {print}'
}

# ec2_name NUMBER prints the name that EC2 gives the host whose address ends with NUMBER.
ec2_name() { echo "ip-$(echo "$network.$1" | tr . -).$region.compute.internal"; }

kubectl() {
  "$programs/kubectl" --kubeconfig "$state/admin.kubeconfig" "$@"
}

# start NAME COMMAND... starts a server and waits until it says that it is ready; its output is $state/NAME.log.
start() {
  name=$1
  shift
  : >"$state/$name.log"
  "$@" >>"$state/$name.log" 2>&1 &
  pid=$!
  fakes="$fakes $pid"
  echo "$pid" >"$state/$name.pid"
  tries=0
  until grep -qx ready "$state/$name.log"; do
    tries=$((tries + 1))
    if [ "$tries" -gt 300 ] || ! kill -0 "$pid" 2>/dev/null; then
      echo "$name does not start:" >&2
      tail -n 20 "$state/$name.log" >&2
      return 1
    fi
    sleep 0.1
  done
}

# The lab's network namespace has the name of the operator's interface.
fabric() {
  ip -o -4 address | awk -v address="$operator/24" '$4 == address {print $2}'
}

# fault NAME[@ADDRESS] [VALUE] switches a fault on; mend NAME[@ADDRESS] switches it off. See faults.py.
fault() {
  echo "${2:-}" >"$state/faults/$1"
}
mend() {
  rm -f "$state/faults/$1"
}

# authority NAME CN makes $state/NAME.crt and its key.
authority() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30 -subj "/CN=$2" \
    -keyout "$state/$1.key" -out "$state/$1.crt" 2>/dev/null
}

# certificate AUTHORITY CN EXTENSION FILE makes FILE.crt and FILE.key.
certificate() {
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$2" \
    -keyout "$4.key" -out "$state/request.csr" 2>/dev/null
  echo "$3" >"$state/request.ext"
  openssl x509 -req -in "$state/request.csr" -CA "$state/$1.crt" -CAkey "$state/$1.key" -CAcreateserial -days 30 \
    -extfile "$state/request.ext" -out "$4.crt" 2>/dev/null
}

# certificates: an authority of our own with a certificate for the webhook and for AWS's host names, and the authority
# that IAM Roles Anywhere trusts.
certificates() {
  authority ca "cloud of the lab"
  names=IP:$operator
  for service in $services; do names=$names,DNS:$service.$region.amazonaws.com; done
  certificate ca $operator "subjectAltName=$names" "$state/server"
  authority anchor "machines of the lab"
}

# aws_auth: which roles may enter, in the form of the ConfigMap kube-system/aws-auth.
aws_auth() {
  cat <<END
apiVersion: v1
kind: ConfigMap
metadata: {name: aws-auth, namespace: kube-system}
data:
  mapRoles: |
    - rolearn: arn:aws:iam::123456789012:role/eks-worker-node
      username: system:node:{{EC2PrivateDNSName}}
      groups: [system:bootstrappers, system:nodes]
    - rolearn: arn:aws:iam::123456789012:role/eks-hybrid-node
      username: system:node:{{SessionName}}
      groups: [system:bootstrappers, system:nodes]
    - rolearn: arn:aws:iam::123456789012:role/eks-admin
      username: admin:{{SessionName}}
      groups: [system:masters]
END
}

# cloud_up: AWS, instance metadata and the authenticator; the lab and its control plane are up.
cloud_up() {
  mkdir -p "$state/faults"
  chmod 700 "$state"
  certificates
  aws_auth >"$state/aws-auth.yaml"
  echo '[]' >"$state/access-entries.json"
  cp "$ca.crt" "$state/bundle.crt"
  set --
  for worker in $workers; do
    name=${worker%%=*}
    address=${worker#*=}
    ipv6=$(on "$name" ip -o -6 address show dev eth0 scope global | sed 's|.*inet6 \(.*\)/.*|\1|')
    set -- "$@" --worker "$name=${address%=*}=$(on "$name" cat /sys/class/net/eth0/address)=$ipv6"
  done
  start cloud python3 $eks/cloud.py --listen $operator --port "${cloud_url##*:}" --state "$state" --region $region \
    --tls "$state/server.crt:$state/server.key" --cluster $cluster --endpoint "https://$control_plane:6443" \
    --service-cidr "$service_network" --ca-file "$state/bundle.crt" --anchor "$state/anchor.crt" \
    --version "$(echo "${kubernetes#v}" | cut -d . -f 1,2)" --subnet "$network.0/24" --domain "${domain:-}" \
    --instance-type "${instance_type:-m5.large}" "$@"
  # In the lab's own network alone: this machine's 169.254.169.254, if it has one, stays as it is.
  lab=$(fabric)
  ip -n "$lab" address replace 169.254.169.254/32 dev management
  ip -n "$lab" route replace "${operator%.*}.0/24" dev management src 169.254.169.254
  start metadata ip netns exec "$lab" python3 $eks/metadata.py --state "$state"
  # Not by `as`, whose process is not the one that would be ended.
  # shellcheck disable=SC2016 # expands there
  start authenticator sh -c 'set -a; . "$1"; shift; exec "$@"' sh "$state/keys/operator.env" \
    python3 $eks/authenticator.py --listen $operator \
    --certificate "$state/server.crt" --key "$state/server.key" --cluster $cluster --mapping "$state/aws-auth.yaml" \
    --access-entries "$state/access-entries.json" \
    --sts "https://sts.$region.amazonaws.com=$cloud_url" --sts $cloud_url --ec2 $cloud_url --region $region
}

# eks_up: the control plane asks the authenticator, and EKS's controllers run. It takes a restart of the API server.
eks_up() {
  put eks /etc/kubernetes/authenticator.yaml 600 <<END
apiVersion: v1
kind: Config
clusters: [{name: authenticator, cluster: {server: "https://$operator:21362/authenticate",
  certificate-authority-data: $(base64 -w 0 <"$state/ca.crt")}}]
users: [{name: apiserver}]
contexts: [{name: authenticator, context: {cluster: authenticator, user: apiserver}}]
current-context: authenticator
END
  # Before 1.17, the webhook has only one version.
  webhook_version=--authentication-token-webhook-version=v1
  [ "$(echo "$kubernetes" | cut -d . -f 2)" -ge 17 ] || webhook_version=
  # shellcheck disable=SC2016 # expands on the host
  on eks sh -c '
    unit=/etc/systemd/system/kube-apiserver.service
    command=$(awk "/^ExecStart=/ {on = 1} on {print} on && !/\\\\$/ {exit}" $unit)
    mkdir -p $unit.d
    printf "[Service]\nExecStart=\n%s \\\\\n  --authentication-token-webhook-config-file=/etc/kubernetes/authenticator.yaml \\\\\n  --authentication-token-webhook-cache-ttl=10s %s\n" "$command" "$1" >$unit.d/eks.conf
    systemctl daemon-reload
    systemctl restart kube-apiserver' sh "$webhook_version"
  run kubeconfig >"$state/admin.kubeconfig"
  start_signer "$ca"
}

# start_signer AUTHORITY takes a path without `.crt`.
start_signer() {
  start signer python3 $eks/signer.py --kubeconfig "$state/admin.kubeconfig" --ca "$1.crt:$1.key" --state "$state"
}

# access_entry TYPE gives the instances' role an access entry of the type EC2 or EC2_LINUX.
access_entry() {
  jq -n --arg type "$1" '[{principalArn: "arn:aws:iam::123456789012:role/eks-worker-node", type: $type}]' \
    >"$state/access-entries.new"
  mv "$state/access-entries.new" "$state/access-entries.json"
}

# create_authority: what CreateCertificateAuthority does. The cluster trusts a successor, which signs nothing yet.
create_authority() {
  authority successor kubernetes
  cat "$ca.crt" "$state/successor.crt" >"$state/bundle.crt"
  put eks /etc/kubernetes/pki/ca.crt 644 <"$state/bundle.crt"
  trust="s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w 0 <"$state/bundle.crt")|"
  sed -i "$trust" "$state/admin.kubeconfig"
  # shellcheck disable=SC2016 # expands on the host
  on eks sh -c 'sed -i "$1" /etc/kubernetes/*.conf' sh "$trust"
}

# activate_authority: what ActivateCertificateAuthority does. The successor signs, and comes first in the bundle.
activate_authority() {
  certificate successor kube-apiserver \
    "subjectAltName=IP:$control_plane,IP:127.0.0.1,IP:${service_network%.*}.1,DNS:kubernetes.default" "$state/api"
  put eks /etc/kubernetes/pki/apiserver.key 600 <"$state/api.key"
  put eks /etc/kubernetes/pki/apiserver.crt 644 <"$state/api.crt"
  # shellcheck disable=SC2016 # expands on the host
  on eks sh -c 'chown "$(systemctl show -P User kube-apiserver)" /etc/kubernetes/pki/apiserver.key
    systemctl restart kube-apiserver kube-controller-manager'
  cat "$state/successor.crt" "$ca.crt" >"$state/bundle.crt"
  kill "$(cat "$state/signer.pid")"
  within 120 kubectl get --raw /readyz
  start_signer "$state/successor"
}

# put HOST PATH MODE: standard input as a file of a host.
put() {
  # shellcheck disable=SC2016 # expands on the host
  on "$1" sh -c 'mkdir -p "${1%/*}" && umask 077 && cat >"$1.new" && chmod "$2" "$1.new" && mv "$1.new" "$1"' \
    sh "$2" "$3"
}

# instance HOST makes a host of the lab an instance, now and after a reboot: a way to its metadata, AWS's names, and
# trust in the cloud's authority.
instance() {
  put "$1" /usr/local/share/cloud-of-the-lab.crt 644 <"$state/ca.crt"
  # shellcheck disable=SC2016 # expands on the host
  on "$1" sh -c '
    bundle=/etc/ssl/certs/ca-certificates.crt
    mkdir -p "${bundle%/*}"
    grep -qF "$(sed -n 2p /usr/local/share/cloud-of-the-lab.crt)" $bundle 2>/dev/null \
      || cat /usr/local/share/cloud-of-the-lab.crt >>$bundle
    for service in $3; do
      grep -q "$service.$2" /etc/hosts || echo "$1 $service.$2" >>/etc/hosts
    done
    cat >/etc/systemd/system/instance-metadata.service <<END
[Unit]
Description=The way to instance metadata
Before=network.target kubelet.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/sbin/ip route replace 169.254.169.254/32 dev eth0
[Install]
WantedBy=multi-user.target
END
    systemctl daemon-reload
    systemctl enable --quiet instance-metadata.service
    systemctl restart instance-metadata.service' sh $operator $region.amazonaws.com "$services"
}

# aws_node HOST [FILE]: what EKS's aws-node does on a node: pods get addresses, here from a range of the host's own,
# nodes know each other's ranges, and what is no pod sees pods under their node's address. With the FILE of another pod
# network, it stands for that one. In a cluster with IPv6, it knows one node.
aws_node() {
  routes=
  pods=10.244.0.0/16
  iptables=iptables
  for worker in $workers; do
    range=${worker##*=}
    address=${worker#*=}
    if [ "${worker%%=*}" = "$1" ]; then
      own=$range
    else
      routes="$routes
ExecStart=/sbin/ip route replace $range via ${address%=*}"
    fi
  done
  case $own in
    *:*)
      pods=$own
      iptables=ip6tables
      routes='
ExecStart=/sbin/sysctl -q -w net.ipv6.conf.all.forwarding=1'
      ;;
  esac
  put "$1" /etc/systemd/system/aws-node.service 644 <<END
[Unit]
Description=The ways to other nodes' pods
After=network.target
[Service]
Type=oneshot
RemainAfterExit=yes$routes
ExecStart=/usr/sbin/$iptables -t nat -A POSTROUTING -s $own ! -d $pods -j MASQUERADE
ExecStop=/usr/sbin/$iptables -t nat -D POSTROUTING -s $own ! -d $pods -j MASQUERADE
[Install]
WantedBy=multi-user.target
END
  on "$1" sh -c 'systemctl daemon-reload; systemctl enable --quiet aws-node; systemctl restart aws-node'
  put "$1" "/etc/cni/net.d/${2:-10-aws.conflist}" 644 <<END
{"cniVersion": "${cni_version:-0.4.0}", "name": "aws-cni", "plugins": [
  {"type": "bridge", "bridge": "eni0", "isGateway": true, "isDefaultGateway": true, "hairpinMode": true, "ipMasq": false,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": "$own"}]]}},
  {"type": "portmap", "capabilities": {"portMappings": true}, "snat": true}]}
END
}

# kube_proxy HOST NODE: EKS's add-on kube-proxy, with its service account's token.
kube_proxy() {
  kubectl -n kube-system get serviceaccount kube-proxy >/dev/null 2>&1 || {
    kubectl -n kube-system create serviceaccount kube-proxy
    kubectl create clusterrolebinding eks:kube-proxy --clusterrole=system:node-proxier \
      --serviceaccount=kube-system:kube-proxy
    kubectl -n kube-system create -f - <<END
{"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token",
 "metadata": {"name": "kube-proxy", "annotations": {"kubernetes.io/service-account.name": "kube-proxy"}}}
END
  } >/dev/null
  secret=
  until [ -n "$secret" ]; do
    secret=$(kubectl -n kube-system get secret kube-proxy -o jsonpath='{.data.token}')
  done
  put "$1" /var/lib/kube-proxy/kubeconfig 600 <<END
apiVersion: v1
kind: Config
clusters: [{name: eks, cluster: {server: "https://$control_plane:6443", certificate-authority-data: $(base64 -w 0 <"$ca.crt")}}]
contexts: [{name: eks, context: {cluster: eks, user: kube-proxy}}]
current-context: eks
users: [{name: kube-proxy, user: {token: $(echo "$secret" | base64 -d)}}]
END
  put "$1" /opt/kube-proxy/kube-proxy 755 <"$programs/kube-proxy"
  put "$1" /etc/systemd/system/kube-proxy-addon.service 644 <<END
[Service]
ExecStart=/opt/kube-proxy/kube-proxy --kubeconfig=/var/lib/kube-proxy/kubeconfig --hostname-override=$2 \\
  --proxy-mode=iptables --conntrack-max-per-core=0
Restart=always
RestartSec=2
[Install]
WantedBy=multi-user.target
END
  on "$1" sh -c 'systemctl daemon-reload; systemctl enable --quiet kube-proxy-addon; systemctl restart kube-proxy-addon'
}

# as KEY COMMAND... runs a command with the keys of $state/keys/KEY.env and this cloud.
as() (
  key=$1
  shift
  set -a
  # shellcheck disable=SC1090 # made by cloud.py
  . "$state/keys/$key.env"
  set +a
  unset AWS_PROFILE AWS_CA_BUNDLE
  export AWS_ENDPOINT_URL=$cloud_url AWS_EC2_METADATA_DISABLED=true
  exec "$@"
)

# stand_in_down ends what was started here; `lab down` takes the rest.
stand_in_down() {
  for pid in $fakes; do kill "$pid" 2>/dev/null || :; done
  # shellcheck disable=SC2086 # a list of process ids
  [ -z "$fakes" ] || wait $fakes 2>/dev/null || :
  fakes=
}
