// SPDX-License-Identifier: Apache-2.0

/// A member runs, but is cut off from the majority.
enum EtcdIsolated: HostRule {
  static let name = "etcd-isolated"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard host.member.value?.hasLeader == false, evidence.hasQuorum() else { return [] }
    return [
      Finding(
        .broken,
        host.etcd,
        "its etcd member cannot reach the other members",
        log: "etcd.service",
        remedies: ["open port 2380 between the etcd hosts, in both directions"]
      )
    ]
  }
}
