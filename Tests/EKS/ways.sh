# SPDX-License-Identifier: Apache-2.0
# The ways in which a host becomes a worker: over SSH, on the host itself, by user data, and from outside AWS.
# Source it after stand-in.sh.
# shellcheck shell=sh disable=SC2034,SC2154 # those of the sourcing script

# ssh_of HOST prints the keys of a spec by which the lab's host is reached; none for `here`.
ssh_of() {
  [ "$1" = here ] || lab spec --kubernetes "$kubernetes" | awk -v host="\"$1\"" '
    /^    - name:/ {on = $3 == host}
    on && /^      ssh:/ {ssh = 1; print; next}
    on && ssh && /^        / {print; next}
    {ssh = 0}'
}

# worker_spec HOST SOURCES EKS [RUNTIME]: the host as a worker; reached over ssh, unless HOST is `here`.
worker_spec() {
  cat <<END
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: workers}
spec:
  kubernetes: {version: $kubernetes}
  controlPlane:
    eks: {cloudProvider: external, authenticator: {program: /usr/local/bin/eks-token}${3:+, $3}}
  artifacts: {sources: [$2], digests: {cni-plugins: source}}
  hosts:
    - name: $1
END
  ssh_of "$1"
  cat <<END
      runtime: ${4:-"{engine: containerd}"}
      labels: {runtime: worker}
END
}

# hybrid_spec HOST ADDRESS: the host as a hybrid node. Its certificate is in certificates/ beside the spec, and
# aws_signing_helper in programs/.
hybrid_spec() {
  arn=arn:aws:rolesanywhere:$region:123456789012
  hybrid="trustAnchorARN: \"$arn:trust-anchor/1\", profileARN: \"$arn:profile/2\",
      roleARN: \"arn:aws:iam::123456789012:role/eks-hybrid-node\", certificates: certificates"
  worker_spec "$1" '{directory: programs}, build' "cluster: $cluster, region: $region, hybrid: {$hybrid}" \
    | sed "s/cloudProvider: external, //; s/^      runtime:/      nodeIP: $2\n&/"
}

# registered HOST ID: what the agent of AWS Systems Manager keeps on a host that is registered there.
registered() {
  put "$1" /var/lib/amazon/ssm/registration 600 <<END
{"ManagedInstanceID":"$2","Region":"$region"}
END
  as operator aws sts assume-role --endpoint-url $cloud_url --region "$region" --output json --role-session-name "$2" \
    --role-arn arn:aws:iam::123456789012:role/eks-hybrid-node | jq -r '.Credentials | "[default]",
      "aws_access_key_id = \(.AccessKeyId)", "aws_secret_access_key = \(.SecretAccessKey)",
      "aws_session_token = \(.SessionToken)"' | put "$1" /root/.aws/credentials 600
}

# signing_helper FILE builds a fake aws_signing_helper.
signing_helper() {
  GO111MODULE=off GOFLAGS='' CGO_ENABLED=0 go build -o "$1" "$eks/signing-helper.go"
}

# node_programs DIRECTORY builds fakes of aws-iam-authenticator and ecr-credential-provider.
node_programs() {
  GO111MODULE=off GOFLAGS='' CGO_ENABLED=0 go build -o "$1/aws-iam-authenticator" "$eks/node-programs.go"
  ln "$1/aws-iam-authenticator" "$1/ecr-credential-provider"
}

# authenticator HOST: a user-supplied command that gets tokens.
authenticator() {
  put "$1" /usr/local/bin/eks-token 755 <<'END'
#!/bin/sh
exec /usr/local/bin/kubewright eks token --cluster-name "$1"
END
}

# admin COMMAND...: with an administrator's keys, and the cloud.
admin() {
  as eks-admin "$@"
}

# held HOST: everything that the host keeps of us, byte for byte; without what the kubelet itself wrote, and without what
# user data fetch.
held() {
  # shellcheck disable=SC2016 # expands on the host
  on "$1" sh -c '
    cd / && cat /var/lib/kubewright/manifest | sort
    find /etc/kubernetes /etc/containerd /etc/cni /usr/local /opt/cni /etc/sysctl.d /etc/modules-load.d \
      /etc/systemd/system /var/lib/kubelet/config.yaml /var/lib/kubewright -type f ! -path "*/tmp/*" ! -path "*/seals/*" \
      ! -path "*/boot/*" ! -path "*/var/lib/kubewright/manifest" ! -path "*/prior/*" ! -name "per-boot*" -print0 \
      | sort -z | xargs -0 stat -c "%n %a %U:%G" 
    find /etc/kubernetes /etc/containerd /etc/cni /usr/local /opt/cni /etc/sysctl.d /etc/modules-load.d \
      /etc/systemd/system /var/lib/kubelet/config.yaml /var/lib/kubewright -type f ! -path "*/tmp/*" ! -path "*/seals/*" \
      ! -path "*/boot/*" ! -path "*/var/lib/kubewright/manifest" ! -path "*/prior/*" -print0 | sort -z | xargs -0 sha256sum'
}

# nothing_to_do SPEC: a plan over SSH finds everything as it should be.
nothing_to_do() {
  admin "$kubewright" plan -f "$1" --detailed-exitcode
}

# node_ready NODE
node_ready() {
  kubectl wait --for=condition=Ready "node/$1" --timeout=240s
}

# gone NODE: as EKS's cloud controller takes a node away whose instance is gone.
gone() {
  kubectl delete node "$1" --ignore-not-found
}

# mirror: serves binaries as the download sites do, over HTTPS; $mirror is its URL. What is published under a URL never
# changes, so other binaries have another URL.
mirror() {
  edition=$(cd "$programs" && cat kubelet bridge host-local loopback portmap pause.tar busybox.tar | sha256sum | cut -c 1-12)
  site=$work/site/$edition
  version=$kubernetes
  mkdir -p "$site/$version/bin/linux/amd64" "$site/release"
  cp -L "$programs/kubelet" "$site/$version/bin/linux/amd64/kubelet"
  plugins=$site/containernetworking/plugins/releases/download/v0.8.7
  mkdir -p "$plugins"
  tar -chzf "$plugins/cni-plugins-linux-amd64-v0.8.7.tgz" -C "$programs" ./bridge ./host-local ./loopback ./portmap
  for image in pause=k8s.gcr.io_pause_3.2 busybox=kubewright.local_busybox_1; do
    mkdir -p "$site/images/amd64/${image#*=}"
    cp -L "$programs/${image%%=*}.tar" "$site/images/amd64/${image#*=}/${image%%=*}.tar"
  done
  find "$site" -type f | while read -r file; do sha256sum "$file" | cut -d ' ' -f 1 >"$file.sha256"; done
  start mirror python3 "$eks/mirror.py" --listen "$operator" --port 8443 --folder "$work/site" \
    --certificate "$state/server.crt" --key "$state/server.key"
  mirror=https://$operator:8443/$edition
}

# seed HOST FILE: user data for cloud-init, as an instance has them from its first boot on.
seed() {
  # The lab's keys, login, network and packages stay as they are.
  put "$1" /etc/cloud/cloud.cfg.d/99-lab.cfg 644 <<END
# The image of lab hosts has no locales.
locale: false
ssh_deletekeys: false
disable_root: false
users: []
preserve_hostname: true
network: {config: disabled}
datasource_list: [NoCloud]
apt: {preserve_sources_list: true}
END
  put "$1" /var/lib/cloud/seed/nocloud/user-data 600 <"$2"
  put "$1" /var/lib/cloud/seed/nocloud/meta-data 644 <<END
instance-id: i-of-the-lab
END
}
