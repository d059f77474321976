// SPDX-License-Identifier: Apache-2.0

/// This machine has no state of the cluster, or there is no cluster.
enum StateMissing: Rule {
  static let name = "state-missing"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let failure = evidence.missingState else { return [] }
    let isNew = !evidence.hosts.contains(where: \.runsKubernetes)
    return [Finding(failure, about: isNew ? .keys : .api)]
  }
}
