// SPDX-License-Identifier: Apache-2.0

import Values

/// The last checks of `verify` failed, and no other finding explains why.
enum ChecksFail: Rule {
  static let name: String = "checks-failed"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let checks = evidence.failedChecks else { return [] }
    // The host may have left the spec since.
    let host: String? = evidence.hosts.first { $0.name == checks.host }?.name
    let share: String = checks.involving == checks.count ? "all" : "\(checks.involving)"
    let common: String = checks.count > 1 ? host.map { ", and \(share) involve \($0)" } ?? "" : ""
    return [
      Finding(
        .broken,
        host.map(Subsystem.pods) ?? .object(title: name),
        "\(checks.count) of the checks at \(checks.time) failed\(common)",
        evidence: checks.examples,
        remedies: [
          "if the cause is gone, run `kubewright verify`, which clears this finding; slow hosts need a longer --timeout"
        ]
      )
    ]
  }
}
