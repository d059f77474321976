# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the name under which the kubelet has joined its cluster. A kubelet that the cluster has never accepted has
# neither a serving certificate nor pods.

for sign in /var/lib/kubelet/pki/kubelet-server-current.pem /var/lib/kubelet/pods/*; do
  [ -e "$sign" ] || continue
  sed -n 's/.*--hostname-override=\([^ ]*\).*/joined \1/p' /etc/systemd/system/kubelet.service 2>/dev/null
  break
done
