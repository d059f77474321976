// SPDX-License-Identifier: Apache-2.0

/// Whether a run has changed the cluster, and its checks have not passed since.
private struct PendingChecks: Sendable, Codable {
  static let file = "checks.json"

  var arePending: Bool
}

extension StateFolder {
  package func hasPendingChecks() throws -> Bool {
    try records.read(PendingChecks.self, PendingChecks.file)?.arePending ?? false
  }

  package func record(hasPendingChecks: Bool) throws {
    guard try hasPendingChecks != self.hasPendingChecks() else { return }
    try records.write(PendingChecks(arePending: hasPendingChecks), PendingChecks.file)
  }
}
