# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the release of each installed binary, after its name in the spec.

# release NAME COMMAND...
release() {
  software=$1
  shift
  command -v "$1" >/dev/null || return 0
  "$@" 2>&1 </dev/null | sed 1q | tr -s ' ,"+~' '\n' \
    | sed -n "s/^v\{0,1\}\([0-9][0-9]*\.[0-9][0-9a-z.-]*\)$/$software \1/p" | sed 1q
}

installed_releases() {
  PATH=/usr/local/kubewright/bin:/usr/local/bin:$PATH
  release kubernetes kubelet --version
  release kubernetes kube-apiserver --version
  release etcd etcd --version
  release containerd containerd --version
  release runc runc --version
  release flannel flanneld --version
  release kube-router kube-router --version
  release crictl crictl --version
  release aws-iam-authenticator aws-iam-authenticator version
  release cni-plugins /opt/cni/bin/loopback
  release flannel-cni-plugin /opt/cni/bin/flannel
}
