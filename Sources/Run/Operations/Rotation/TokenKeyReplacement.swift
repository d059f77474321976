// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import PKI
import Spec
import Values

/// Replaces the key that signs the tokens of service accounts, while everything works.
///
/// All API servers accept tokens of the new key before the first one signs with it. The old key goes
/// when nothing uses its tokens any more. An interrupted run continues.
package struct TokenKeyReplacement: Sendable {
  private let steps: RotationSteps

  private var session: ClusterSession { steps.session }
  private var store: any CredentialStore { steps.store }

  package init(_ steps: RotationSteps) { self.steps = steps }

  /// What the user must agree to first.
  package var question: String {
    let sentences: [String?] = [
      "Replace all tokens of service accounts of \(session.cluster.name)?",
      "API servers and all workloads restart in turn.",
      RotationSteps.commandNotice(session.cluster),
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }

  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run() async throws {
    let release = session.cluster.kubernetes.version
    guard Catalog.standard.has(.boundTokens, at: release.minor) else {
      throw Failure(
        .invalidInput,
        "with Kubernetes \(release), all pods would lose the API until they restart",
        why: "their tokens are in secrets, and pods read them at the start",
        remedy: "upgrade to 1.21 or later first"
      )
    }
    try await steps.run { try await replace() }
  }

  private func replace() async throws {
    try await steps.begin(at: try store.tokenKeyRotation())
    try await steps.requireLastingEndpoint()
    if try store.tokenKeyRotation() == .none {
      try await steps.change("all API servers accept tokens of a new key too") {
        try store.addTokenKey(in: session.cluster)
      }
    }
    if try store.tokenKeyRotation() == .trusted {
      try await steps.apply()
      try await steps.change("the new key signs all tokens") { try store.signWithNewTokenKey() }
    }
    let skipped: Set<String> = try await steps.apply()
    try await StoredTokens(session, timeout: steps.timeout).renew()
    try await steps.restartWorkloads(so: .newTokens, without: skipped)
    try await steps.change("tokens of the old key are no longer valid") {
      try store.removeOldTokenKey()
    }
    try await steps.apply()
  }
}
