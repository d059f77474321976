# SPDX-License-Identifier: Apache-2.0
# A cluster with a current Kubernetes, whose workers use the default sources through the fake internet. Source it after
# Tests/Internet/internet.sh, stand-in.sh and ways.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# use_internet: from here on, the operator's binary has a cache of its own, and downloads through the fake internet's
# proxy.
use_internet() {
  cat >"$work/operator" <<END
#!/bin/sh
export XDG_CACHE_HOME="$work/cache" CURL_CA_BUNDLE="$internet/ca.crt" NO_PROXY=$control_plane no_proxy=$control_plane
export HTTPS_PROXY=http://$internet_address:3128 https_proxy=http://$internet_address:3128
exec "$kubewright" "\$@"
END
  chmod +x "$work/operator"
  kubewright=$work/operator
}

# default_spec HOST: a spec with nothing but the cluster's name and the release.
default_spec() {
  cat <<END
apiVersion: kubewright/v1alpha1
kind: Cluster
metadata: {name: workers}
spec:
  kubernetes: {version: $kubernetes}
  artifacts: {$(stand_in_digests)}
  controlPlane:
    eks: {cluster: $cluster, region: $region}
  hosts:
    - name: $1
END
  ssh_of "$1"
}

# start_instances starts the lab and its internet.
start_instances() {
  write_topology <<END
  userland: {distribution: ubuntu, release: noble, packages: [sudo]}
  hosts:
    - {name: eks, address: $control_plane}
    - {name: worker-1, address: $network.12}
    - {name: worker-2, address: $network.13}
END
  start_lab
  internet_up "$network" "${kubernetes#v}"
}

# start_cluster starts the control plane and the cloud.
start_cluster() {
  # shellcheck disable=SC2119 # no options
  control_plane_spec | sed "s/^  artifacts: .*/  artifacts: {$(stand_in_digests)}\n  etcd: {version: $(etcd_release)}/" >"$spec"
  up
  cloud_up
  eks_up
}
