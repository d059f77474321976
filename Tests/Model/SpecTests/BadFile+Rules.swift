// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

extension BadFile {
  /// Rules between keys.
  static let rules: [Self] = [
    Self(
      "admission plugins that are missing or need a file",
      edits: [
        (
          "endpoint: api.example.com:6443",
          "endpoint: api.example.com:6443\n    admissionPlugins: [LimitRanger, Initializers, PodSecurityy, EventRateLimit, PodTopologyLabels]"
        )
      ],
      expected: [
        "c.yaml:10:37: error: spec.controlPlane.admissionPlugins[1]: the API server of Kubernetes 1.30 has no admission plugin 'Initializers': it was removed after 1.13",
        "c.yaml:10:51: error: spec.controlPlane.admissionPlugins[2]: the API server of Kubernetes 1.30 has no admission plugin 'PodSecurityy'; did you mean 'PodSecurity'?",
        "c.yaml:10:65: error: spec.controlPlane.admissionPlugins[3]: EventRateLimit needs a configuration file: name it in the API server's flag admission-control-config-file",
        "c.yaml:10:81: error: spec.controlPlane.admissionPlugins[4]: the API server of Kubernetes 1.30 has no admission plugin 'PodTopologyLabels': it was added in 1.33",
      ]
    ),
    Self(
      "docker without cri-dockerd",
      edits: [
        ("      roles: [worker]", "      roles: [worker]\n      runtime: {engine: docker}")
      ],
      expected: [
        "c.yaml:28:25: error: spec.hosts[1].runtime.engine: the kubelet of Kubernetes 1.30 can use Docker only through cri-dockerd, which Kubewright cannot download: copy the binaries to a directory as ARCH/NAME (amd64/cri-dockerd) and add {directory: PATH} to spec.artifacts.sources"
      ]
    ),
    Self(
      "metrics that an API server cannot reach",
      edits: [
        ("mode: iptables", "mode: iptables\n    cni: {type: flannel}"),
        (
          "  hosts:",
          "  artifacts: {sources: [{directory: x}]}\n  addons: {metrics: metrics-server}\n  hosts:"
        ),
        ("[etcd, control-plane, worker]", "[etcd, control-plane]"),
      ],
      expected: [
        "c.yaml:19:21: error: spec.addons.metrics: the API server on a cannot reach metrics-server: flannel runs on workers only; give a the role worker too, or use the pod network bridge",
        "c.yaml:25:14: warning: spec.hosts[0].roles: hosts without the role worker run no kubelet, so `kubectl get nodes` does not list a: add the role worker, and the taint node-role.kubernetes.io/control-plane:NoSchedule to keep other pods away",
        "c.yaml:25:14: warning: spec.hosts[0].roles: the pod network runs on workers only, so the API server on a reaches no webhook and no aggregated API: give each control-plane host the role worker too",
      ]
    ),
    Self(
      "volumes on nodes with an old release",
      edits: [
        ("v1.30.4", "v1.11.4"),
        ("  hosts:", "  addons: {storage: local-path}\n  hosts:"),
      ],
      expected: [
        "c.yaml:17:21: error: spec.addons.storage: local-path needs Kubernetes 1.12 or newer, not 1.11 (allowed: none)"
      ]
    ),
    Self(
      "same name, address and nodeIP",
      edits: [
        ("- name: b", "- name: a"),
        ("192.0.2.2\n      node", "192.0.2.1\n      node"),
        ("nodeIP: 192.0.2.2", "nodeIP: 192.0.2.1"),
      ],
      expected: [
        "c.yaml:23:13: error: spec.hosts[1].name: a is already the name of the host at c.yaml:18:13",
        "c.yaml:25:18: error: spec.hosts[1].ssh.address: 192.0.2.1 is already the address of the host at c.yaml:20:18",
        "c.yaml:26:15: error: spec.hosts[1].nodeIP: 192.0.2.1 is already the nodeIP of the host at c.yaml:21:15",
      ]
    ),
    Self(
      "two hosts that are this machine",
      edits: [
        ("      ssh:\n        address: 192.0.2.1\n", ""),
        ("      ssh:\n        address: 192.0.2.2\n", ""),
      ],
      expected: [
        "c.yaml:21:7: error: spec.hosts[1]: has no ssh, so it is this machine, like the host at c.yaml:18:7: set ssh for one of them"
      ]
    ),
    Self(
      "overlapping networks",
      edits: [
        ("serviceCIDR: 10.96.0.0/16", "serviceCIDR: 10.244.128.0/20")
      ],
      expected: [
        "c.yaml:12:18: error: spec.network.serviceCIDR: 10.244.128.0/20 overlaps the pod network 10.244.0.0/16: use a free network, such as 10.96.0.0/16"
      ]
    ),
    Self(
      "hosts and endpoint inside the networks",
      edits: [
        ("podCIDR: 10.244.0.0/16", "podCIDR: 192.0.0.0/16"),
        ("endpoint: api.example.com:6443", "endpoint: 10.96.0.7:6443"),
      ],
      expected: [
        "c.yaml:9:15: error: spec.controlPlane.endpoint: 10.96.0.7 is inside spec.network.serviceCIDR 10.96.0.0/16",
        "c.yaml:21:15: error: spec.hosts[0].nodeIP: 192.0.2.1 is inside spec.network.podCIDR 192.0.0.0/16",
        "c.yaml:26:15: error: spec.hosts[1].nodeIP: 192.0.2.2 is inside spec.network.podCIDR 192.0.0.0/16",
      ]
    ),
    Self(
      "reserved networks",
      edits: [
        ("podCIDR: 10.244.0.0/16", "podCIDR: 169.254.0.0/16"),
        ("serviceCIDR: 10.96.0.0/16", "serviceCIDR: 127.0.0.0/16"),
        ("nodeIP: 192.0.2.2", "nodeIP: 224.0.0.2"),
      ],
      expected: [
        "c.yaml:11:14: error: spec.network.podCIDR: 169.254.0.0/16 overlaps 169.254.0.0/16, which is reserved",
        "c.yaml:12:18: error: spec.network.serviceCIDR: 127.0.0.0/16 overlaps 127.0.0.0/8, which is reserved",
        "c.yaml:26:15: error: spec.hosts[1].nodeIP: other hosts cannot reach 224.0.0.2: it is in the reserved range 224.0.0.0/3",
      ]
    ),
    Self(
      "service network too large",
      edits: [
        ("serviceCIDR: 10.96.0.0/16", "serviceCIDR: 10.0.0.0/9")
      ],
      expected: [
        "c.yaml:12:18: error: spec.network.serviceCIDR: 10.0.0.0/9 is too large: the API server supports a /12 at most"
      ]
    ),
    Self(
      "service network too small",
      edits: [
        ("serviceCIDR: 10.96.0.0/16", "serviceCIDR: 10.96.0.0/29")
      ],
      expected: [
        "c.yaml:12:18: error: spec.network.serviceCIDR: 10.96.0.0/29 is too small: use a /28 or larger"
      ]
    ),
    Self(
      "pod network too small",
      edits: [
        ("podCIDR: 10.244.0.0/16", "podCIDR: 10.244.0.0/24")
      ],
      expected: [
        "c.yaml:11:14: error: spec.network.podCIDR: 10.244.0.0/24 is too small for 2 hosts, each with a subnet of /24"
      ]
    ),
    Self(
      "nodePrefix shorter than the network",
      edits: [
        ("nodePrefix: 24", "nodePrefix: 15")
      ],
      expected: [
        "c.yaml:13:17: error: spec.network.nodePrefix: a /15 for each node is larger than the pod network 10.244.0.0/16"
      ]
    ),
    Self(
      "too many subnets",
      edits: [
        ("podCIDR: 10.244.0.0/16", "podCIDR: 11.0.0.0/8"),
        ("nodePrefix: 24", "nodePrefix: 25"),
      ],
      expected: [
        "c.yaml:13:17: error: spec.network.nodePrefix: 11.0.0.0/8 contains more than 65536 subnets of /25 (allowed: 8 to 24)"
      ]
    ),
    Self(
      "older than what is supported",
      edits: [
        ("v1.30.4", "v1.10.13")
      ],
      expected: [
        "c.yaml:7:14: error: spec.kubernetes.version: v1.10.13 is not supported: it is outside of 1.11 to \(Catalog.standard.installable.upperBound)"
      ]
    ),
    Self(
      "newer than what is supported",
      edits: [
        ("v1.30.4", "v1.99.0")
      ],
      expected: [
        "c.yaml:7:14: error: spec.kubernetes.version: v1.99.0 is not supported: it is outside of 1.11 to \(Catalog.standard.installable.upperBound)"
      ]
    ),
    Self(
      "userspace was removed",
      edits: [
        ("v1.30.4", "v1.26.0"),
        ("mode: iptables", "mode: userspace"),
      ],
      expected: [
        "c.yaml:16:13: error: spec.network.proxy.mode: kube-proxy of Kubernetes 1.26 has no mode 'userspace' (allowed: iptables, ipvs)"
      ]
    ),
    Self(
      "nftables is not there yet",
      edits: [
        ("v1.30.4", "v1.28.0"),
        ("mode: iptables", "mode: nftables"),
      ],
      expected: [
        "c.yaml:16:13: error: spec.network.proxy.mode: kube-proxy of Kubernetes 1.28 has no mode 'nftables' (allowed: iptables, ipvs)"
      ]
    ),
    Self(
      "etcd 2",
      edits: [
        ("  hosts:", "  etcd: {version: v2.3.8}\n  hosts:")
      ],
      expected: [
        "c.yaml:17:19: error: spec.etcd.version: Kubernetes works with etcd 3 only, not v2.3.8"
      ]
    ),
    Self(
      "etcd is too old",
      edits: [
        ("  hosts:", "  etcd: {version: v3.0.17}\n  hosts:")
      ],
      expected: [
        "c.yaml:17:19: error: spec.etcd.version: etcd v3.0.17 is too old for Kubernetes 1.30: set v3.4.0 or later, or leave it out for \(Catalog.standard.release(.etcdVersion, at: Minor(1, 30)))"
      ]
    ),
    Self(
      "certificates that outlive their CA",
      edits: [
        ("  hosts:", "  pki: {authorityHours: 100, leafHours: 200, hostHours: 101}\n  hosts:")
      ],
      expected: [
        "c.yaml:17:41: error: spec.pki.leafHours: 200 hours are longer than the 100 hours of the CA (authorityHours)",
        "c.yaml:17:57: error: spec.pki.hostHours: 101 hours are longer than the 100 hours of the CA (authorityHours)",
      ]
    ),
    Self(
      "node ports that contain used ports, in a minor that cannot reserve them",
      edits: [
        ("30000-32767", "6000-11000"), ("v1.30.4", "v1.13.4"),
      ],
      expected: [
        "c.yaml:14:16: error: spec.network.nodePorts: 6000-11000 contains ports in use: 6443 (the API server), 10249 (kube-proxy), 10250 (kubelet), 10256 (kube-proxy), 10257 (kube-controller-manager), 10259 (kube-scheduler)"
      ]
    ),
    Self(
      "node ports that the kernel uses",
      edits: [
        ("30000-32767", "30000-33000")
      ],
      expected: [
        "c.yaml:14:16: warning: spec.network.nodePorts: 30000-33000 contains ports that the kernel uses for outgoing connections (32768-60999): services there can fail"
      ]
    ),
    Self(
      "endpoint on etcd's port",
      edits: [
        ("6443", "2379")
      ],
      expected: [
        "c.yaml:9:15: error: spec.controlPlane.endpoint: port 2379 is used by etcd"
      ]
    ),
    Self(
      "no roles of the control plane",
      edits: [
        ("[etcd, control-plane, worker]", "[worker]")
      ],
      expected: [
        "c.yaml:18:5: error: spec.hosts: no host has the role etcd",
        "c.yaml:18:5: error: spec.hosts: no host has the role control-plane",
      ]
    ),
    Self(
      "no worker",
      edits: [
        ("[etcd, control-plane, worker]", "[etcd, control-plane]"),
        ("roles: [worker]", "roles: [control-plane]"),
      ],
      expected: [
        "c.yaml:18:5: warning: spec.hosts: no host has the role worker: no pod will run"
      ]
    ),
    Self(
      "control planes that are not nodes",
      edits: [
        ("[etcd, control-plane, worker]", "[etcd, control-plane]"),
        (
          "roles: [worker]",
          "roles: [worker]\n    - {name: c, ssh: {address: 198.51.100.1}, nodeIP: 198.51.100.1, roles: [control-plane]}"
        ),
      ],
      expected: [
        "c.yaml:22:14: warning: spec.hosts[0].roles: hosts without the role worker run no kubelet, so `kubectl get nodes` does not list a, c: add the role worker, and the taint node-role.kubernetes.io/control-plane:NoSchedule to keep other pods away"
      ]
    ),
    Self(
      "a misspelt role hides errors about roles",
      edits: [
        ("[etcd, control-plane, worker]", "[etc, control-plane, worker]")
      ],
      expected: [
        "c.yaml:22:15: error: spec.hosts[0].roles[0]: 'etc' is not a role (allowed: etcd, control-plane, worker); did you mean 'etcd'?"
      ]
    ),
    Self(
      "even number of members",
      edits: [
        ("roles: [worker]", "roles: [worker, etcd]")
      ],
      expected: [
        "c.yaml:18:5: warning: spec.hosts: 2 etcd members tolerate no failure, just like 1: use an odd number"
      ]
    ),
    Self(
      "even number of four",
      edits: [
        (
          "roles: [worker]",
          "roles: [worker, etcd]\n    - {name: m1, ssh: {address: 198.51.100.1}, nodeIP: 198.51.100.1, roles: [etcd]}\n    - {name: m2, ssh: {address: 198.51.100.2}, nodeIP: 198.51.100.2, roles: [etcd]}"
        )
      ],
      expected: [
        "c.yaml:18:5: warning: spec.hosts: 4 etcd members tolerate 1 failure, just like 3: use an odd number"
      ]
    ),
    Self(
      "eight members",
      edits: [
        (
          "roles: [worker]",
          "roles: [worker]\n    - {name: m1, ssh: {address: 198.51.100.1}, nodeIP: 198.51.100.1, roles: [etcd]}\n    - {name: m2, ssh: {address: 198.51.100.2}, nodeIP: 198.51.100.2, roles: [etcd]}\n    - {name: m3, ssh: {address: 198.51.100.3}, nodeIP: 198.51.100.3, roles: [etcd]}\n    - {name: m4, ssh: {address: 198.51.100.4}, nodeIP: 198.51.100.4, roles: [etcd]}\n    - {name: m5, ssh: {address: 198.51.100.5}, nodeIP: 198.51.100.5, roles: [etcd]}\n    - {name: m6, ssh: {address: 198.51.100.6}, nodeIP: 198.51.100.6, roles: [etcd]}\n    - {name: m7, ssh: {address: 198.51.100.7}, nodeIP: 198.51.100.7, roles: [etcd]}"
        )
      ],
      expected: [
        "c.yaml:18:5: error: spec.hosts: 8 hosts have the role etcd: use 7 at most"
      ]
    ),
    Self(
      "endpoint is one of several control planes",
      edits: [
        ("endpoint: api.example.com:6443", "endpoint: 192.0.2.1:6443"),
        ("roles: [worker]", "roles: [worker, control-plane]"),
      ],
      expected: [
        """
        c.yaml:9:15: warning: spec.controlPlane.endpoint: is the host a, one of 2 with the role \
        control-plane: if it fails, other nodes lose API access; remove endpoint, and nodes use \
        all control-plane hosts, or let switches use an address that all of these hosts have \
        (docs/eos.md)
        """
      ]
    ),
    Self(
      "endpoint is a loopback address",
      edits: [("endpoint: api.example.com:6443", "endpoint: localhost")],
      expected: [
        "c.yaml:9:15: warning: spec.controlPlane.endpoint: is a loopback address, but b runs no API server: run a load balancer there, or remove endpoint, and nodes use all control-plane hosts"
      ]
    ),
    Self(
      "endpoint is a multicast address",
      edits: [("endpoint: api.example.com:6443", "endpoint: 224.0.0.1")],
      expected: [
        "c.yaml:9:15: error: spec.controlPlane.endpoint: 224.0.0.1 is not an address that a host can have"
      ]
    ),
    Self(
      "static pods without a kubelet, and the API's port among the node ports",
      edits: [
        ("endpoint: api.example.com:6443", "staticPodPath: /etc/kubernetes/manifests"),
        ("nodePorts: 30000-32767", "nodePorts: 6000-7000"), ("v1.30.4", "v1.13.4"),
        ("roles: [etcd, control-plane, worker]", "roles: [etcd, control-plane]"),
      ],
      expected: [
        "c.yaml:9:20: warning: spec.controlPlane.staticPodPath: has no effect: a kubelet runs only on hosts with the role worker",
        "c.yaml:14:16: error: spec.network.nodePorts: 6000-7000 contains ports in use: 6443 (the API server)",
        "c.yaml:22:14: warning: spec.hosts[0].roles: hosts without the role worker run no kubelet, so `kubectl get nodes` does not list a: add the role worker, and the taint node-role.kubernetes.io/control-plane:NoSchedule to keep other pods away",
      ]
    ),
    Self(
      "endpoint is a worker",
      edits: [
        ("endpoint: api.example.com:6443", "endpoint: 192.0.2.2:6443")
      ],
      expected: [
        "c.yaml:9:15: warning: spec.controlPlane.endpoint: is the host b, which lacks the role control-plane: no API server listens there"
      ]
    ),
    Self(
      "labels that Kubernetes reserves",
      edits: [
        (
          "      roles: [worker]",
          "      roles: [worker]\n      labels: {node-role.kubernetes.io/worker: \"\", app.k8s.io/x: a, topology.kubernetes.io/zone: z, node.kubernetes.io/x: y, kubernetes.io/hostname: h, example.com/x: y}"
        )
      ],
      expected: [
        "c.yaml:28:52: error: spec.hosts[1].labels['app.k8s.io/x']: Kubernetes reserves names in kubernetes.io and k8s.io, except in node-role.kubernetes.io, node-restriction.kubernetes.io, node.kubernetes.io and kubelet.kubernetes.io"
      ]
    ),
    Self(
      "labels and taints of a host that is not a node",
      edits: [
        (
          "      roles: [worker]",
          "      roles: [control-plane]\n      labels: {a: b}\n      taints: [\"a=b:NoSchedule\"]"
        )
      ],
      expected: [
        "c.yaml:27:14: warning: spec.hosts[1].roles: hosts without the role worker run no kubelet, so `kubectl get nodes` does not list b: add the role worker, and the taint node-role.kubernetes.io/control-plane:NoSchedule to keep other pods away",
        "c.yaml:28:15: warning: spec.hosts[1].labels: has no effect: without the role worker, the host is not a node",
        "c.yaml:29:15: warning: spec.hosts[1].taints: has no effect: without the role worker, the host is not a node",
      ]
    ),
  ]
}
