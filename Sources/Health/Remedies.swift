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
    func age(_ host: HostEvidence) -> Int { host.sample?.etcdAge ?? 0 }
    let survivor = intact.first { $0.member.value != nil } ?? intact.min { age($0) < age($1) }
    let snapshots = members.compactMap { host in host.sample?.snapshot.map { (host.name, $0) } }
    var ways = [
      survivor.map {
        "continue with the data of one member, last written \(age($0) / 60) min ago: "
          + "`kubewright restore --from \($0.name)`"
      },
      HostSnapshot.advice(among: Dictionary(snapshots) { $1 }),
    ]
    if let survivor, snapshots.contains(where: { $0.1.ageSeconds < age(survivor) }) {
      ways.reverse()
    }
    return ways + ["run `kubewright restore BACKUP` with your newest backup"]
  }
}
