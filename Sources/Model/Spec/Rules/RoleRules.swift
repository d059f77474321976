// SPDX-License-Identifier: Apache-2.0

import Values

enum RoleRules {
  static let all = [present, workers, missingNodes, quorum, copies]

  private static let hosts = SpecPath("spec", "hosts")

  /// Returns the number of hosts with the role; nil if a host's roles are invalid.
  private static func count(_ role: Role, _ spec: ClusterSpec, _ reading: Reading) -> Int? {
    let sound = reading.hosts(of: spec, with: "roles").count
    guard reading.isSound(hosts), sound == spec.hosts.count else { return nil }
    return spec.hosts(with: role).count
  }

  private static let present = Rule(
    "At least one host has the role etcd, and one control-plane, unless EKS is the control "
      + "plane."
  ) { spec, reading in
    guard spec.controlPlane.eks == nil else { return }
    for role in [Role.etcd, .controlPlane] where count(role, spec, reading) == 0 {
      reading.error(hosts, "no host has the role \(role.rawValue)")
    }
  }

  private static let workers = Rule("A cluster without workers causes a warning.") {
    spec,
    reading in
    guard count(.worker, spec, reading) == 0 else { return }
    reading.warning(hosts, "no host has the role worker: no pod will run")
  }

  /// Other installers make control-plane hosts nodes, so users expect them in `kubectl get nodes`.
  private static let missingNodes = Rule(
    "A control-plane host without the role worker causes a warning: it runs no kubelet, so "
      + "it is not a node."
  ) { spec, reading in
    guard !spec.isEKS, let workers = count(.worker, spec, reading), workers > 0 else { return }
    let missing = reading.hosts(of: spec, with: "roles").filter {
      $0.host.roles.contains(.controlPlane) && !$0.host.roles.contains(.worker)
    }
    guard let first = missing.first else { return }
    reading.warning(
      first.path,
      "hosts without the role worker run no kubelet, so `kubectl get nodes` does not list "
        + "\(missing.map(\.host.name).joined(separator: ", ")): add the role worker, and the taint "
        + "node-role.kubernetes.io/control-plane:NoSchedule to keep other pods away"
    )
  }

  private static let quorum = Rule(
    "At most 7 hosts have the role etcd. An even number causes a warning: one member less "
      + "tolerates as many failures."
  ) { spec, reading in
    guard let members = count(.etcd, spec, reading) else { return }
    if members > 7 {
      reading.error(hosts, "\(members) hosts have the role etcd: use 7 at most")
    } else if members > 0, members.isMultiple(of: 2) {
      let failures = ["no failure", "1 failure", "2 failures"][(members - 1) / 2]
      reading.warning(
        hosts,
        "\(members) etcd members tolerate \(failures), just like \(members - 1): use an odd number"
      )
    }
  }

  private static let copies = Rule("`etcd.snapshots.copyState` needs `copy`.") { spec, reading in
    let path = SpecPath("spec", "etcd", "snapshots")
    guard spec.etcd.snapshots.copiesState, spec.etcd.snapshots.copy == nil,
      reading.isSound(path["copy"])
    else { return }
    reading.error(path["copyState"], "has no effect without a command: set etcd.snapshots.copy")
  }
}
