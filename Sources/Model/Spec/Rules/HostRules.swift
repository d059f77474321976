// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum HostRules {
  static let all = [names, nodeIPs, addresses, labels, noNode]

  private static let names = Rule("No two hosts have the same name.") { spec, reading in
    distinct("name", spec, &reading) { $0.name }
  }

  private static let nodeIPs = Rule("No two hosts have the same nodeIP.") { spec, reading in
    distinct("nodeIP", spec, &reading) { $0.nodeIP.description }
  }

  private static let addresses = Rule(
    "No two hosts have the same ssh address and port, and at most one host is this "
      + "machine (without `ssh`)."
  ) { spec, reading in
    var first: [String: SpecPath] = [:]
    for (path, host) in reading.hosts(of: spec, with: "ssh") {
      let isSSHSound = reading.isSound(path["address"]) && reading.isSound(path["port"])
      guard isSSHSound, reading.isSound(path["jump"]) else { continue }
      // Behind different jump hosts, the same private address belongs to different hosts.
      let key = host.ssh.map { "\($0.address) \($0.port ?? 22) \($0.jump ?? "")" } ?? ""
      let place = host.ssh == nil ? path.parent ?? path : path["address"]
      guard let earlier = first[key] else {
        first[key] = place
        continue
      }
      guard let position = reading.place(earlier) else { continue }
      if let ssh = host.ssh {
        reading.error(place, "\(ssh.address) is already the address of the host at \(position)")
      } else {
        reading.error(
          place,
          "has no ssh, so it is this machine, like the host at \(position): set ssh for one of them"
        )
      }
    }
  }

  private static func distinct(
    _ key: String,
    _ spec: ClusterSpec,
    _ reading: inout Reading,
    value: (HostSpec) -> String
  ) {
    var first: [String: SpecPath] = [:]
    for (path, host) in reading.hosts(of: spec, with: key) {
      let text = value(host)
      guard let earlier = first[text] else {
        first[text] = path
        continue
      }
      guard let position = reading.place(earlier) else { continue }
      reading.error(path, "\(text) is already the \(key) of the host at \(position)")
    }
  }

  private static let labels = Rule(
    "Labels do not use names that Kubernetes reserves (`kubernetes.io`, `k8s.io`), except "
      + "roles (`node-role.`, `kubernetes.io/role`), `node-restriction.` and those that "
      + "a node may set itself."
  ) { spec, reading in
    for (path, host) in reading.hosts(of: spec, with: "labels") {
      for key in host.labels.keys.sorted() where !Catalog.standard.usersMaySet(label: key) {
        reading.error(
          path[key],
          "Kubernetes reserves names in kubernetes.io and k8s.io, except in node-role.kubernetes.io, "
            + "node-restriction.kubernetes.io, node.kubernetes.io and kubelet.kubernetes.io"
        )
      }
    }
  }

  private static let noNode = Rule(
    "Labels and taints of a host without the role worker cause a warning: it is not a node."
  ) { spec, reading in
    for (path, host) in reading.hosts(of: spec, with: "roles")
    where !host.roles.contains(.worker) {
      guard let host = path.parent else { continue }
      for key in ["labels", "annotations", "taints", "kubelet"] where reading.isOwn(host[key]) {
        reading.warning(host[key], "has no effect: without the role worker, the host is not a node")
      }
    }
  }
}
