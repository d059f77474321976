// SPDX-License-Identifier: Apache-2.0

import Spec

/// No member has a leader, so that nothing in the cluster can change.
enum EtcdQuorum: Rule {
  static let name = "etcd-quorum"

  static func findings(in evidence: Evidence) -> [Finding] {
    let members = evidence.hosts(with: .etcd)
    let installed = members.filter { $0.sample?.units["etcd.service"]?.reply != .missing }
    let stopped = installed.count { $0.runs("etcd") == false }
    let isLeaderless = members.contains { $0.member.value?.hasLeader == false }
    // Hosts that do not answer prove nothing by themselves: this machine may be cut off.
    let isMinority =
      stopped > 0 && (stopped + members.count { $0.fault != nil }) * 2 >= members.count
    guard isLeaderless || isMinority, !evidence.hasQuorum(), evidence.api.value == nil else {
      return []
    }
    let starting: Int = members.count { $0.sample?.units["etcd.service"]?.reply == .starting }
    if starting > 0, (starting + members.count { $0.runs("etcd") == true }) * 2 > members.count {
      return []
    }
    let running = members.count { $0.member.value != nil }
    return [
      Finding(
        .broken,
        .etcd,
        "etcd has lost its quorum",
        evidence: ["\(running) of \(members.count) members answer, and none has a leader"],
        remedies: ["start the other members, and open port 2380 between them"]
          + Remedies.restore(evidence)
      )
    ]
  }
}
