// SPDX-License-Identifier: Apache-2.0

/// An Amazon EKS worker fails the checks for joining its cluster; the first failure causes the
/// others.
enum NodeNotJoined: HostRule {
  static let name = "node-not-joined"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    host.joinFaults.map { Finding($0, about: .node(host.name)) }
  }
}
