// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum HostRules {
  static let all = [names, nodeIPs, addresses, firstUse, labels, noNode]

  private static let names = SpecRule("No two hosts have the same name.") { spec, context in
    distinct("name", spec, &context) { $0.name }
  }

  private static let nodeIPs = SpecRule("No two hosts have the same nodeIP.") { spec, context in
    distinct("nodeIP", spec, &context) { $0.nodeIP.description }
  }

  private static let addresses = SpecRule(
    "No two hosts have the same ssh address and port, and at most one host is this "
      + "machine (without `ssh`)."
  ) { spec, context in
    var first: [String: SpecPath] = [:]
    for (path, host) in context.hosts(of: spec, with: "ssh") {
      let isSSHSound = context.isSound(path["address"]) && context.isSound(path["port"])
      guard isSSHSound, context.isSound(path["jump"]) else { continue }
      // Behind different jump hosts, the same private address belongs to different hosts.
      let key = host.ssh.map { "\($0.address) \($0.port ?? 22) \($0.jump ?? "")" } ?? ""
      let place = host.ssh == nil ? path.parent ?? path : path["address"]
      guard let earlier = first[key] else {
        first[key] = place
        continue
      }
      guard let position = context.place(earlier) else { continue }
      if let ssh = host.ssh {
        context.error(place, "\(ssh.address) is already the address of the host at \(position)")
      } else {
        context.error(
          place,
          "has no ssh, so it is this machine, like the host at \(position): set ssh for one of them"
        )
      }
    }
  }

  private static let firstUse: SpecRule = SpecRule(
    "`ssh.hostKey: accept-new` does not work with EKS, whose operators share no record of hosts."
  ) { spec, context in
    for (path, host) in context.hosts(of: spec, with: "ssh")
    where spec.isEKS && host.ssh?.trustsFirstKey == true {
      context.error(
        path["hostKey"],
        "Kubewright records no host keys for EKS: give the key, its fingerprint, or a certificate "
          + "authority"
      )
    }
  }

  private static func distinct(
    _ key: String,
    _ spec: ClusterSpec,
    _ context: inout DecodingContext,
    value: (HostSpec) -> String
  ) {
    var first: [String: SpecPath] = [:]
    for (path, host) in context.hosts(of: spec, with: key) {
      let text = value(host)
      guard let earlier = first[text] else {
        first[text] = path
        continue
      }
      guard let position = context.place(earlier) else { continue }
      context.error(path, "\(text) is already the \(key) of the host at \(position)")
    }
  }

  private static let labels = SpecRule(
    "Labels do not use names that Kubernetes reserves (`kubernetes.io`, `k8s.io`), except "
      + "roles (`node-role.`, `kubernetes.io/role`), `node-restriction.` and those that "
      + "a node may set itself."
  ) { spec, context in
    for (path, host) in context.hosts(of: spec, with: "labels") where !context.isRepeated(path) {
      for key in host.labels.keys.sorted() where !Catalog.standard.usersMaySet(label: key) {
        context.error(
          path[key],
          "Kubernetes reserves names in kubernetes.io and k8s.io, except in node-role.kubernetes.io, "
            + "node-restriction.kubernetes.io, node.kubernetes.io and kubelet.kubernetes.io"
        )
      }
    }
  }

  private static let noNode = SpecRule(
    "Labels and taints of a host without the role worker cause a warning: it is not a node."
  ) { spec, context in
    for (path, host) in context.hosts(of: spec, with: "roles")
    where !host.roles.contains(.worker) {
      guard let host = path.parent else { continue }
      for key in ["labels", "annotations", "taints", "kubelet"] where context.isOwn(host[key]) {
        context.warning(host[key], "has no effect: without the role worker, the host is not a node")
      }
    }
  }
}
