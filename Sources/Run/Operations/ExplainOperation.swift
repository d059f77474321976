// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
package import Facts

/// Explains why something is on a host.
package struct ExplainOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the lines of the explanation.
  ///
  /// `subject` is a path, a flag, a field, or a resource as a plan names it. `facts` are used if
  /// the state directory has no facts for the host.
  package func run(_ subject: String, on host: String, facts: HostFacts?) async throws -> [String] {
    try session.requireHosts([host])
    let contexts = try await session.stateReader.draft(of: [host], given: facts).contexts
    return try contexts.first.map { try Explain.answer(for: subject, context: $0) } ?? []
  }
}
