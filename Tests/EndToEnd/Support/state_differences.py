# SPDX-License-Identifier: Apache-2.0
"""Compares the lines that describe hosts (host-state.sh) and the API, apart from those that may differ."""

import re
from pathlib import Path

# The lines of each host, and of the API.
States = dict[str, set[str]]

RUNTIME = r"/var/lib/(containerd|images)"
RECORDS = [
    r"\w+ /var/(log/(apt|dpkg\.log|alternatives\.log|journal)|cache/(apt|debconf|ldconfig)|lib/(apt|dpkg|ucf|systemd))\b",
    r"\w+ /etc/(passwd|group|shadow|gshadow|subuid|subgid)-",
]

# The lines that each row of the manual's list allows.
STAYS = {
    "data of volumes": [r"\w+ /opt/local-path-provisioner\b"],
    "images that pods pulled": [rf"file {RUNTIME}\S* d", rf"file {RUNTIME}/\S*(\.db|/uuid) "],
    "the system's own records": RECORDS,
    "state of the kernel, until a reboot": [r"file /run/netns d", r"sysctl net\.(netfilter\.|nf_conntrack)"],
}
MANUAL = (Path(__file__).parents[3] / "docs/nodes.md").read_text().partition("### What stays on a host")[2]
AFTER_RESET = [pattern for row, patterns in STAYS.items() if f"\n| {row} |" in MANUAL for pattern in patterns]

# The lines in which a cluster with a past may differ from a new one.
AFTER_CHANGES = [
    *RECORDS,
    # Pods have other names, addresses and nodes.
    rf"\w+ ({RUNTIME}|/var/lib/(cni|kubelet/pods)|/var/log/(pods|containers)|/run/(containerd|netns))\b",
    r"containers |process (busybox|pause|containerd-shim)",
    # A timer runs this script for a moment.
    r"process kubewright-netw$",
    r"(link|address|route|sysctl) .*\b(veth[0-9a-f]+|cni0)\b",
    r"rule .*KUBE-(SEP|SVC)-",
    r"Endpoints (?!default/kubernetes )",
    # The witness keeps writing, and records its pods.
    r"text /opt/local-path-provisioner/witness/writes:|ConfigMap witness/pods data ",
    # Data, logs, caches, and the records of reboots and restores.
    r"\w+ /var/(lib/(etcd|etcd-snapshots|kubewright/(seals|tmp|prior))|log/kubernetes/audit)/",
    r"\w+ /var/lib/kubelet/\w+_state\b",
    r"text /etc/etcd/cluster:|text /etc/systemd/system/etcd\.service:.*--initial-cluster",
    # Only a member that has started a new etcd cluster checks for its data (Etcd.isGuarded).
    r".*/etc/etcd/founded",
    r"Deployment kube-system/coredns .*(/revision|/restartedAt) ",
    r"ConfigMap kube-system/kubewright annotations applyset",
    # Certificates and keys are issued again, and previous keys of Secrets stay until `secrets rotate-key`.
    r"secret \S*\.(crt|key|pem) |text /etc/kubernetes/encryption-config\.yaml:",
    # `up` keeps the namespaces of manifests and charts (docs/addons.md).
    r"Namespace /(team|notes)\b|(ServiceAccount (team|notes)/default|ConfigMap (team|notes)/kube-root-ca\.crt)\b",
    # A host keeps the list of nodes and its chain once it has them (HostContext.needsNodeList).
    r"\w+ /usr/local/libexec/kubewright-nodes\b|text /usr/local/libexec/kubewright-network:",
    r"rule (:|-A )KUBEWRIGHT-NODES |rule (:KUBEWRIGHT-INPUT -|-A INPUT -j KUBEWRIGHT-INPUT)$",
    r"sysctl net\.(netfilter\.|nf_conntrack)",
]


def differences(before: States, after: States, allowed: list[str]) -> list[str]:
    return [
        f"{place}: {'-' if line in before[place] else '+'} {line[:200]}"
        for place in before
        for line in sorted(before[place] ^ after[place])
        if not any(re.match(pattern, line) for pattern in allowed)
    ]
