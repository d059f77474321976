// SPDX-License-Identifier: Apache-2.0

import Values

/// This machine has no up-to-date state directory for the cluster, or there is no cluster.
enum StateMissing: Rule {
  static let name = "state-missing"

  static func findings(in evidence: Evidence) -> [Finding] {
    if var failure = evidence.outdatedKeys {
      failure.what = "the cluster \(failure.what)"
      return [Finding(failure, about: .keys)]
    }
    guard let failure = evidence.missingState else { return [] }
    let isNew = !evidence.hosts.contains(where: \.runsKubernetes)
    var finding = Finding(failure, about: isNew ? .keys : .api)
    // Only the state knows which defaults a cluster keeps, and so which services it should have.
    finding.explains = evidence.hosts.flatMap { host -> [Subsystem] in
      guard let sample = host.sample else { return [] }
      return ServiceMissing.findings(on: host, sample, in: evidence).flatMap(\.explains)
    }
    return [finding]
  }
}
