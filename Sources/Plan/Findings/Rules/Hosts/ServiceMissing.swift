// SPDX-License-Identifier: Apache-2.0

import Spec

/// A host lacks services that its roles need: the host is new, or a run stopped early.
enum ServiceMissing: HostRule {
  static let name = "service-missing"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let missing = evidence.cluster.services(on: host.spec).filter {
      sample.units[$0.unit]?.reply == .missing
    }
    guard let first = missing.first else { return [] }
    return [
      Finding(
        .broken,
        .service(binary: first.binary, host.name),
        "lacks \(missing.map(\.binary).joined(separator: ", "))",
        explains: missing.map { .service(binary: $0.binary, host.name) },
        remedies: [Remedies.up],
        assuming: [Remedies.up: .upInstalls]
      )
    ]
  }
}
