# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the releases of a host's programs and its addresses for services, as far as it has them.

exec 2>/dev/null
/usr/local/bin/kube-apiserver --version
/usr/local/bin/etcd --version
echo "kubelet $(/usr/local/bin/kubelet --version)"
sed -n 's/^ *--service-cluster-ip-range=\([^ ]*\).*/services \1/p' /etc/systemd/system/kube-apiserver.service
sed -n '/^clusterDNS:$/{n;s/^ *- "\(.*\)"$/dns \1/p;}' /var/lib/kubelet/config.yaml
exit 0
