// SPDX-License-Identifier: Apache-2.0

/// A member's disk is slow now: etcd logs each sync that takes over a second.
enum EtcdSlow: HostRule {
  static let name = "etcd-slow"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let recent = sample.probes.slowSyncs[5], recent.count >= 3 else { return [] }
    let lastMinute: Int = sample.probes.slowSyncs[1]?.totalSeconds ?? 0
    let isSilent: Bool =
      host.member.error != nil || evidence.api.error != nil
      || evidence.hosts.contains { $0.server.error != nil }
      || !LeaderMissing.findings(in: evidence).isEmpty
    // A few slow syncs explain no outage, and a member that has stopped has another fault.
    let isBroken: Bool = host.runs("etcd") == true && lastMinute >= (isSilent ? 10 : 30)
    return [
      Finding(
        isBroken ? .broken : .advice,
        host.etcd,
        "etcd's disk is slow",
        evidence: [
          "\(recent.count) syncs took over a second in the last 5 minutes, and up to "
            + "\(recent.longestSeconds) s",
          "etcd has waited \(lastMinute) s for them in the last minute",
        ],
        remedies: [
          host.changes.throttleRemedy,
          "move other work off that disk, or give /var/lib/etcd a dedicated SSD",
        ]
      )
    ]
  }
}
