// SPDX-License-Identifier: Apache-2.0

extension BadFile {
  /// What people write who know other installers, or paste from a web page.
  static let habits: [Self] = [
    Self(
      "the role of another installer",
      edits: [("roles: [worker]", "roles: [master]")],
      expected: [
        "c.yaml:27:15: error: spec.hosts[1].roles[0]: 'master' is not a role (allowed: etcd, control-plane, worker); did you mean '[etcd, control-plane]'?"
      ]
    ),
    Self(
      "user and port in the address",
      edits: [("address: 192.0.2.2", "address: ubuntu@192.0.2.2:22")],
      expected: [
        "c.yaml:25:18: error: spec.hosts[1].ssh.address: set the user in ssh.user and the port in ssh.port; did you mean '192.0.2.2'?"
      ]
    ),
    Self(
      "flags",
      edits: [("  controlPlane:\n", "  controlPlane:\n    extraArgs: {v: 2}\n")],
      expected: [
        "c.yaml:9:5: error: spec.controlPlane.extraArgs: is unknown here: use `flags` of apiServer, controllerManager or scheduler in spec.controlPlane, of spec.etcd, or of a host's kubelet"
      ]
    ),
    Self(
      "flags of one program",
      edits: [("  controlPlane:\n", "  controlPlane:\n    apiServer: {extraArgs: {v: 2}}\n")],
      expected: [
        "c.yaml:9:17: error: spec.controlPlane.apiServer.extraArgs: is unknown (allowed: flags); did you mean 'flags'?"
      ]
    ),
    Self(
      "backups",
      edits: [("  controlPlane:\n", "  backup: {}\n  controlPlane:\n")],
      expected: ["c.yaml:8:3: error: spec.backup: is unknown here: use spec.etcd.snapshots"]
    ),
    Self(
      "keys of k3s and kubespray",
      edits: [
        (
          "  controlPlane:\n",
          "  service-cidr: a\n  additional_sysctl: a\n  kube_proxy_remove: a\n  kubelet_config_extra_args: a\n  controlPlane:\n"
        )
      ],
      expected: [
        "c.yaml:8:3: error: spec.service-cidr: is unknown here: use spec.network.serviceCIDR",
        "c.yaml:9:3: error: spec['additional_sysctl']: is unknown here: use spec.hosts[].system.sysctls",
        "c.yaml:10:3: error: spec['kube_proxy_remove']: is unknown here: use spec.network.proxy",
        "c.yaml:11:3: error: spec['kubelet_config_extra_args']: is unknown here: use spec.hosts[].kubelet.config",
      ]
    ),
    Self(
      "keys that turn a component on or off in Talos and Helm charts",
      edits: [
        ("      mode: iptables\n", "      disabled: true\n    cni: {enable: false}\n"),
        ("  hosts:\n", "  addons: {dns: {enabled: false}}\n  hosts:\n"),
      ],
      expected: [
        "c.yaml:16:7: error: spec.network.proxy.disabled: is unknown: remove it; to turn the component off, write {mode: none}",
        "c.yaml:17:11: error: spec.network.cni.enable: is unknown: remove it; to turn the component off, write {type: none}",
        "c.yaml:18:18: error: spec.addons.dns.enabled: is unknown: remove it; to turn the component off, write {type: none}",
      ]
    ),
    Self(
      "a type for its mapping",
      edits: [("  controlPlane:\n", "  addons: {dns: none}\n  controlPlane:\n")],
      expected: ["c.yaml:8:17: error: spec.addons.dns: must be a mapping: write {type: none}"]
    ),
    Self(
      "a key of k3s, in another place",
      edits: [("  controlPlane:\n", "  kubelet-arg: [v=2]\n  controlPlane:\n")],
      expected: [
        "c.yaml:8:3: error: spec.kubelet-arg: is unknown here: use spec.hosts[].kubelet.flags"
      ]
    ),
    Self(
      "the keys of another installer",
      edits: [("address: 192.0.2.2", "{address: 192.0.2.2, keyPath: a, bastion: b}")],
      expected: [
        "c.yaml:25:30: error: spec.hosts[1].ssh.keyPath: is unknown (allowed: address, port, user, identityFile, hostKey, jump); did you mean 'identityFile'?",
        "c.yaml:25:42: error: spec.hosts[1].ssh.bastion: is unknown (allowed: address, port, user, identityFile, hostKey, jump); did you mean 'jump'?",
      ]
    ),
    Self(
      "a taint as in the API",
      edits: [("roles: [worker]", "roles: [worker]\n      taints: [{key: a, effect: NoSchedule}]")],
      expected: [
        "c.yaml:28:16: error: spec.hosts[1].taints[0]: must be a taint, not a mapping: write it like dedicated=storage:NoSchedule"
      ]
    ),
    Self(
      "no-break spaces as indentation",
      edits: [("  name: demo", "\u{A0}\u{A0}name: demo")],
      expected: ["c.yaml:4:1: error: U+00A0 is a no-break space: replace it with a normal space"]
    ),
    Self(
      "an invisible character after a value",
      edits: [("name: demo", "name: demo\u{200B}")],
      expected: ["c.yaml:4:13: error: U+200B is an invisible character: remove it"]
    ),
    Self(
      "no space after the only key",
      edits: [("name: demo", "name:demo")],
      expected: ["c.yaml:4:3: error: metadata: put a space after the colon of 'name:'"]
    ),
    Self(
      "no space after a key in braces",
      edits: [("name: demo", "{name:demo}")],
      expected: ["c.yaml:4:4: error: metadata: put a space after the colon of 'name:'"]
    ),
    Self(
      "an empty mapping that is required",
      edits: [("  name: demo\n", "")],
      expected: ["c.yaml:3:10: error: metadata: is empty: give its keys below it, indented"]
    ),
  ]
}
