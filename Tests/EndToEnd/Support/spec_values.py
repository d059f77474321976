# SPDX-License-Identifier: Apache-2.0
"""The values that random specs have, and the keys that they never have.

Paths are below `spec`. `host.` stands for the keys of a host, a group and `hostDefaults`.
"""

from typing import Any

ETCD, PLANE, WORKER = "etcd", "control-plane", "worker"
ALL = [ETCD, PLANE, WORKER]
# Stands for each word or boolean that the schema allows and EXCLUDED does not name.
CHOICES: list[Any] = []

# Each draw has these keys. A host without roles is not in the spec. Two hosts are workers, so that pods can move.
SHAPE: dict[str, list[Any]] = {
    "roles": [
        [ALL, [WORKER], [WORKER]],
        [ALL, ALL, ALL],
        [ALL, [PLANE, WORKER], [WORKER]],
        [[ETCD, PLANE], [WORKER], [WORKER]],
        [[PLANE, WORKER], [ETCD, WORKER], [WORKER]],
        [ALL, [WORKER], []],
        [[], ALL, [WORKER]],
    ],
    "families": ["4", "4", "46", "64", "6"],
    "network.cni.type": CHOICES,
    "network.proxy.mode": CHOICES,
}

ISSUER = "https://kubernetes.default.svc.{domain}"
LOGIN = {"username": "cluster", "passwordFile": "password"}
CHART = {"name": "notes", "chart": "notes"}

# A tuple has a value for each IP family. {ip} is the first control plane's address, {host} the same for a URL, {ip4}
# its IPv4 address, and {free} an unused address beside it. Hosts connect to no address outside the lab.
VALUES: dict[str, list[Any]] = {
    "kubernetes.version": ["v1.33.4"],
    "kubernetes.featureGates": [{"ImageVolume": True}, {"InPlacePodVerticalScaling": False}],
    "kubernetes.providerID": ["echo metal://$(hostname)"],
    "upgrade.pods": CHOICES,
    "upgrade.drainTimeout": [300],
    "upgrade.maxUnavailable": [2],
    "upgrade.between": [{"command": "true", "timeout": 120}, {"workloads": ["kube-system/deployment/coredns"]}],
    "maintenance.patches": [
        {"window": "Sat,Sun 02:00-06:00"},
        {"window": "Mon 01:00-03:00", "minimumAge": 0, "reboot": False},
    ],
    "controlPlane.endpoint": ["{host}:{port}"],
    "controlPlane.virtualIP": ["{free}"],
    "controlPlane.apiPort": [443, 8443],
    "controlPlane.oidc": [
        {
            "issuerURL": "https://{host}:9443",
            "clientID": "kubernetes",
            "usernameClaim": "email",
            "caFile": "own/ca.crt",
        },
        [
            {"issuerURL": "https://{host}:9443/a", "clientID": "a", "usernamePrefix": "a:", "groupsPrefix": "a:"},
            {
                "issuerURL": "https://{host}:9443/b",
                "clientID": "b",
                "groupsClaim": "teams",
                "requiredClaims": {"a": "b"},
            },
        ],
    ],
    "controlPlane.extraSANs": [["kubernetes.example.com"], ["api.example.com", "192.0.2.10"]],
    "controlPlane.admissionPlugins": [
        ["ExtendedResourceToleration"],
        ["OwnerReferencesPermissionEnforcement", "PodNodeSelector"],
    ],
    "controlPlane.disabledAdmissionPlugins": [["DenyServiceExternalIPs"], ["DefaultStorageClass"]],
    "controlPlane.podSecurity": CHOICES,
    "controlPlane.staticPodPath": ["/etc/kubernetes/manifests", "/etc/static-pods"],
    "controlPlane.tokenIssuer": [[ISSUER, "https://tokens.example.com"], ["https://tokens.example.com", ISSUER]],
    "controlPlane.apiServer.flags": [{"event-ttl": "2h"}, {"audit-log-path": "-"}, {"tls-min-version": "VersionTLS13"}],
    "controlPlane.controllerManager.flags": [{"node-monitor-grace-period": "60s"}, {"terminated-pod-gc-threshold": 9}],
    "controlPlane.scheduler.flags": [{"v": 2}],
    "controlPlane.scheduler.config": [
        {"percentageOfNodesToScore": 50},
        {"profiles": [{"schedulerName": "default-scheduler"}, {"schedulerName": "batch"}]},
    ],
    "network.podCIDR": [("10.42.0.0/16", "fd42::/56"), ("100.64.0.0/14", "fd00:64::/52")],
    "network.serviceCIDR": [("10.43.0.0/20", "fd43::/112"), ("192.168.128.0/24", "fd00:96::/116")],
    "network.nodePrefix": [(23, 64), (25, 68)],
    "network.nodePorts": ["80-32767", "30000-30999"],
    "network.dnsDomain": ["k8s.example.com", "prod.internal"],
    "network.trustedSources": [["192.0.2.8/32"], ["192.0.2.0/24", "2001:db8::/64"]],
    "network.clusterPorts": [["9100/tcp"], ["7946/tcp", "7946/udp", "9500-9504/tcp"]],
    "network.podFirewall": [False],
    "network.allowCloudMetadata": [True],
    "network.mtu": [1400, 1280],
    "network.proxy.config": [
        {"iptables": {"syncPeriod": "45s"}},
        {"iptables": {"masqueradeAll": True}},
        {"nodePortAddresses": ["primary"]},
    ],
    "network.httpProxy": [
        {"url": "http://{host}:3128"},
        {"url": "http://{host}:3128", "login": LOGIN, "noProxy": [".example.com"]},
    ],
    "pki.algorithm": CHOICES,
    "pki.authorityHours": [43800, 175200],
    "pki.leafHours": [720, 17520],
    "pki.hostHours": [168, 43800],
    "pki.userAuthorities": ["own"],
    "pki.requestSigner": CHOICES,
    "secretsEncryption.provider": CHOICES,
    "audit.maxAge": [0, 90],
    "audit.maxBackup": [0, 3],
    "audit.maxSize": [10, 500],
    "audit.policyFile": ["audit.yaml"],
    "etcd.flags": [
        {"snapshot-count": 5000},
        {"quota-backend-bytes": 8589934592},
        {"heartbeat-interval": 250, "election-timeout": 2500},
    ],
    "etcd.snapshots.hours": [1, 24],
    "etcd.snapshots.keep": [0, 3],
    "etcd.snapshots.copy": ['test -s "$1"'],
    "artifacts.delivery": CHOICES,
    "artifacts.relayPort": [10300],
    "registries": [
        [{"name": "docker.io", "mirrors": ["{ip4}:5000/hub"]}],
        [{"name": "{ip4}:5000", "protocol": "http", "login": LOGIN}],
        [{"name": "{ip4}:5443", "protocol": "https", "caFile": "own/ca.crt"}],
    ],
    "addons.dns.type": CHOICES,
    "addons.dns.upstreams": [["{ip}"]],
    "addons.dns.stubDomains": [[{"domain": "corp.example.com", "servers": ["{ip}"]}]],
    "addons.dns.plugins": ["log"],
    "addons.dns.serverBlocks": ["example.org {\n  whoami\n}"],
    "addons.componentMetrics": [{}, {"release": "monitoring"}],
    "manifests": [["team.yaml"], ["team.yaml", "quota.yaml"]],
    "charts": [
        [CHART | {"values": {"word": "other"}, "wait": False, "beforePresets": True}],
        [CHART | {"namespace": "notes", "podSecurity": "baseline", "crds": "skip"}],
        [CHART | {"ignoreFields": [{"kind": "ConfigMap", "name": "notes", "paths": ["/data/edited"]}]}],
    ],
    "host.nodeInterface": ["eth0"],
    "host.profile": CHOICES,
    "host.labels": [{"site": "north"}, {"node-role.kubernetes.io/storage": ""}, {"topology.kubernetes.io/zone": "a"}],
    "host.annotations": [{"example.com/owner": "team a"}],
    "host.taints": [["dedicated=db:NoSchedule"], ["dedicated=db:NoExecute"], ["dedicated=db:PreferNoSchedule"]],
    "host.kubelet.config": [
        {"maxPods": 60},
        {"cpuManagerPolicy": "static", "systemReserved": {"cpu": "100m"}},
        {"containerLogMaxSize": "50Mi", "evictionHard": {"memory.available": "200Mi"}, "shutdownGracePeriod": "60s"},
    ],
    "host.kubelet.flags": [{"v": 2}],
    "host.runtime.containerd.root": ["/var/lib/images"],
    "host.runtime.containerd.config": [
        {"debug": {"level": "warn"}},
        {"plugins": {"io.containerd.grpc.v1.cri": {"max_concurrent_downloads": 10}}},
    ],
    "host.runtime.handlers": [
        [{"name": "other", "type": "custom", "runtime": "/usr/sbin/runc", "kernel": "host", **more}]
        for more in ({}, {"packages": ["runc"], "overhead": {"cpu": "10m", "memory": "16Mi"}})
    ],
    "host.system.packages": [["tree"], ["socat", "tree"]],
    # Other sysctls have no namespace, so they would change the machine that runs the lab.
    "host.system.sysctls": [
        {"net.core.somaxconn": 8192},
        {"net.ipv4.tcp_keepalive_time": 600, "net.ipv4.ip_local_port_range": "33000 65000"},
    ],
    "host.system.files": [
        [{"path": "/etc/example/app.conf", "content": "enabled=1\n", "mode": "0640"}],
        [{"path": "/etc/issue", "content": "managed\n"}],
        [{"path": "/etc/example.password", "from": "password", "secret": True, "decrypt": False}],
        [{"path": "/etc/systemd/system/kubelet.service.d/limits.conf", "content": "[Service]\nLimitNOFILE=65536\n"}],
    ],
    "host.system.hostAliases": [[{"ip": "{ip4}", "hostnames": ["registry.example.com"]}]],
    "host.system.swap": CHOICES,
}

# The files that these values name. The scenario adds certificate authorities in `own`.
FILES = {
    "password": "s3cret\n",
    "audit.yaml": "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Request, verbs: [delete]}]\n",
    "team.yaml": "{apiVersion: v1, kind: Namespace, metadata: {name: team}}\n---\n"
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: team}, data: {a: b}}\n",
    "quota.yaml": "{apiVersion: v1, kind: ResourceQuota, metadata: {name: a, namespace: team}, spec: {hard: {pods: 9}}}\n",
    "notes/Chart.yaml": "{apiVersion: v2, name: notes, version: 1.0.0}\n",
    "notes/values.yaml": "word: one\n",
    "notes/templates/notes.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: notes}\n"
    "data:\n  word: {{ .Values.word }}\n",
}

# A running cluster refuses a change of these keys. The first change of each seed tries one.
REFUSED = {
    "families",
    "network.cni.type",
    "network.dnsDomain",
    "network.nodePrefix",
    "network.podCIDR",
    "network.serviceCIDR",
}
# A change of these keys cannot be taken back, so all specs of a seed agree on them.
ONE_WAY = {
    "controlPlane.tokenIssuer",
    "host.runtime.containerd.root",
    "kubernetes.providerID",
    "kubernetes.version",
    "pki.userAuthorities",
}

# The lab's spec or the generator writes these keys in each spec.
ALWAYS = {
    "artifacts.sources",
    "etcd.version",
    "host.group",
    "host.name",
    "host.nodeIP",
    "host.roles",
    "host.ssh.address",
    "host.ssh.hostKey",
    "host.ssh.identityFile",
    "host.ssh.user",
}

# Each reason, with the keys or the KEY=WORD that it excludes. A key includes the keys below it.
EXCLUDED = {
    "needs a cloud, which the scenarios in aws/ and cloud-* fake": ["controlPlane.eks", "kubernetes.cloudProvider"],
    "needs the unattended service or a shared state, as in open-groups and offsite-backup": [
        "etcd.snapshots.copyState",
        "host.join",
        "maintenance.service",
        "offsite",
    ],
    "needs images or binaries that the lab lacks": [
        "addons.images",
        "addons.ingress",
        "addons.loadBalancer",
        "addons.metrics",
        "addons.storage",
        "artifacts.digests",
        "artifacts.versions",
        "host.runtime.containerd.source",
        "host.runtime.crictl",
        "host.runtime.crio",
        "host.runtime.engine",
        "host.runtime.handlers.configuration",
        "host.runtime.version",
        "host.system.kubectl",
        "network.cni.backend",
        "network.cni.type=calico",
        "network.cni.type=cilium",
        "network.cni.type=flannel",
        "network.policy",
    ],
    "changes the kernel that all lab hosts share, or needs its modules": [
        "host.system.kernelModules",
        "network.proxy.conntrack",
        "network.proxy.conntrackBuckets",
        "network.proxy.mode=ipvs",
    ],
    "leaves pods without a network until the user installs one": ["network.cni.type=none", "network.proxy.mode=none"],
    "needs Kubernetes 1.25 or older": ["network.proxy.mode=userspace"],
    "needs a switch": ["host.profile=eos"],
    "needs a chart repository or another tool that applies charts": [
        "charts.digest",
        "charts.login",
        "charts.managedBy",
        "charts.repository",
        "charts.version",
    ],
    "makes renewals due during a seed, so that plans are not empty": ["pki.leafMinutes"],
    "only changes how hosts are listed or reached": ["host.ssh.jump", "host.ssh.port", "hostsFrom"],
}
