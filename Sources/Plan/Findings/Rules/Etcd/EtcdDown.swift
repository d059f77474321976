// SPDX-License-Identifier: Apache-2.0

/// A member is stopped, crashes or hangs.
enum EtcdDown: HostRule {
  static let name = "etcd-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    // A member reports ready only once it has a leader, so without quorum `EtcdQuorum` is the real
    // cause.
    if sample.units["etcd.service"]?.reply == .waiting, !EtcdQuorum.findings(in: evidence).isEmpty {
      return []
    }
    let faults = host.serviceFaults(in: evidence.cluster) { $0 == "etcd" }
    guard faults.isEmpty, let why = host.member.error else { return faults }
    return [
      Finding(
        .broken,
        host.etcd,
        "etcd runs, but does not answer",
        evidence: [why],
        log: "etcd.service",
        remedies: ["check its disk, and that port 2379 is open", Remedies.restart("etcd.service")]
      )
    ]
  }
}
