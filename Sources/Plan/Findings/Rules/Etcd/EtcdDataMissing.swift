// SPDX-License-Identifier: Apache-2.0

import Spec

/// A member does not start, because its directory is empty.
enum EtcdDataMissing: HostRule {
  static let name = "etcd-data-missing"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard host.spec.roles.contains(.etcd), sample.hasLostEtcdData else { return [] }
    return [
      Finding(
        .broken,
        host.etcd,
        "etcd's data is not in /var/lib/etcd",
        remedies: ["if it is on a separate disk, mount that disk"]
          + (evidence.hasQuorum(without: host.name)
            ? [Remedies.rejoin] : Remedies.restore(evidence)),
        assuming: [Remedies.rejoin: .upInstalls]
      )
    ]
  }
}
