// SPDX-License-Identifier: Apache-2.0

/// The kernel drops new connections when its conntrack table is full.
enum ConntrackFull: HostRule {
  static let name = "conntrack-full"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let key = "net.netfilter.nf_conntrack_max"
    guard let count = sample.sysctls["net.netfilter.nf_conntrack_count"],
      let limit = sample.sysctls[key], limit > 0, count >= limit / 10 * 9
    else { return [] }
    return [
      Finding(
        count >= limit / 50 * 49 ? .broken : .advice,
        .machine(host.name, what: key),
        "tracks \(count) of at most \(limit) connections",
        remedies: [
          "raise the sysctl \(key) to \(limit * 2), or stop the pods that open the connections"
        ]
      )
    ]
  }
}
