// SPDX-License-Identifier: Apache-2.0

import Values

/// This machine cannot reach the API, and no finding on a host explains why.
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
    // An API server that reports ready may still hang on one unresponsive etcd member.
    if evidence.hosts.contains(where: { $0.server.value != nil }) { finding.cause = .members }
    return [finding]
  }
}
