# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Identifies the pods of this host's kubelet.

# pod_uids: prints each UID twice, because the cgroup driver systemd writes it with underscores.
pod_uids() { printf '%s\n' /var/lib/kubelet/pods/* | grep -Eo '[0-9a-f-]{32,}$' | sed 'p;y/-/_/'; }
