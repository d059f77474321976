// SPDX-License-Identifier: Apache-2.0

/// A worker of Amazon EKS has found a broken link to its cluster; the first causes the others.
enum NodeNotJoined: HostRule {
  static let name = "node-not-joined"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    host.joinFaults.map { Finding($0, about: .node(host.name)) }
  }
}
