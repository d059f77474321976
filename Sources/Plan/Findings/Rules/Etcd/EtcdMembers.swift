// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// etcd has a member that is not in the spec, so it tolerates fewer failures.
enum EtcdMembers: Rule {
  static let name = "etcd-members"

  static func findings(in evidence: Evidence) -> [Finding] {
    let known = Set(evidence.hosts(with: .etcd).map { "https://\($0.spec.nodeIP.host):2380" })
    let peers = evidence.hosts.compactMap(\.member.value).first(where: \.hasLeader)?.peers ?? []
    return peers.filter { !known.contains($0) }.map {
      Finding(
        .advice,
        .object(title: $0),
        "etcd has a member at \($0), which is not in the spec",
        remedies: ["add its host to the spec", "run `kubewright up`, which removes the member"]
      )
    }
  }
}
