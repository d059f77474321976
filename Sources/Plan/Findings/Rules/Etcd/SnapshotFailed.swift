// SPDX-License-Identifier: Apache-2.0

import Components

/// The timer could not make or copy its last snapshot.
enum SnapshotFailed: HostRule {
  static let name = "snapshot-failed"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let unit = EtcdSnapshots.service
    // While etcd is down, no snapshot can succeed.
    guard sample.units[unit]?.state == "failed", host.runs("etcd") == true else { return [] }
    return [
      Finding(
        .broken,
        .machine(host.name, what: unit),
        "the last etcd snapshot has failed",
        log: unit,
        remedies: ["fix the cause; then, \(Remedies.restart(unit))"]
      )
    ]
  }
}
