// SPDX-License-Identifier: Apache-2.0

import Values

/// This machine gets no answer from the API, and no host shows why.
enum APIUnreachable: Rule {
  static let name = "api-unreachable"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard case .failed(let failure) = evidence.api else { return [] }
    var finding = Finding(
      .broken,
      .api,
      "the API does not answer",
      evidence: [failure.what, failure.why ?? ""],
      remedies: [failure.remedy ?? "check this machine's connection to it"]
    )
    // A server that says that it is ready may still wait for one member.
    if evidence.hosts.contains(where: { $0.server.value != nil }) { finding.cause = .members }
    return [finding]
  }
}
