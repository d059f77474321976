// SPDX-License-Identifier: Apache-2.0

import Values

/// This machine gets no answer from the API, and no host shows why.
enum APIUnreachable: Rule {
  static let name = "api-unreachable"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard case .failed(let failure) = evidence.api else { return [] }
    return [
      Finding(
        .broken,
        .api,
        "the API does not answer",
        evidence: [failure.what, failure.why ?? ""],
        remedies: [failure.remedy ?? "check this machine's connection to it"]
      )
    ]
  }
}
