// SPDX-License-Identifier: Apache-2.0

/// A disk is so slow that its member misses heartbeats, which come every 100 ms.
enum EtcdSlow: HostRule {
  static let name = "etcd-slow"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let member = host.member.value, member.syncs >= 100, member.slowSyncs > member.syncs / 10
    else { return [] }
    return [
      Finding(
        .advice,
        host.etcd,
        "etcd's disk is slow",
        evidence: [
          "\(member.slowSyncs) of \(member.syncs) writes since its start took over 128 ms"
        ],
        remedies: ["move other work off that disk, or give /var/lib/etcd a dedicated SSD"]
      )
    ]
  }
}
