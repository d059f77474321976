// SPDX-License-Identifier: Apache-2.0

import Spec

/// No member has a leader, so that nothing in the cluster can change.
enum EtcdQuorum: Rule {
  static let name = "etcd-quorum"

  static func findings(in evidence: Evidence) -> [Finding] {
    let members = evidence.hosts(with: .etcd)
    // Members that this machine could not ask may work.
    let down = members.filter {
      $0.member.value?.hasLeader == false || $0.member.error != nil || $0.runs("etcd") == false
    }
    let isSeen = members.contains { $0.member.value != nil } || down.count * 2 >= members.count
    guard !down.isEmpty, isSeen, !evidence.hasQuorum(), evidence.api.value == nil else { return [] }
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
