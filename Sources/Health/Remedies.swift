// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec

/// The remedies that several rules have.
enum Remedies {
  static let up = "run `kubewright up`"
  static let rejoin = "\(up), which copies the data from the other members"

  static func restart(_ unit: String) -> String { "on the host, run `systemctl restart \(unit)`" }

  static func log(of unit: String, on host: String) -> String {
    "find the cause with `kubewright logs \(host) \(unit.replacing(".service", with: ""))`"
  }

  /// Returns the ways to get etcd back without a quorum; that with the newest data comes first.
  static func restore(_ evidence: Evidence) -> [String?] {
    let members = evidence.hosts(with: .etcd)
    // A member that starts without a quorum does not answer, and has its data all the same.
    let intact = members.filter {
      $0.sample?.hasEtcdData == true && $0.strayData == nil && !EtcdDamaged.isDamaged($0)
    }
    let survivor = intact.first { $0.member.value != nil } ?? intact.first
    let snapshots = members.compactMap { host in host.sample?.snapshot.map { (host.name, $0) } }
    return [
      survivor.map {
        "continue with the data of one member: `kubewright restore --from \($0.name)`"
      },
      HostSnapshot.advice(among: Dictionary(snapshots) { $1 }),
      "run `kubewright restore BACKUP` with your newest backup",
    ]
  }
}
