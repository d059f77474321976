// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import Essentials
import Operations
import Values

/// An operator's part in shared state.
extension SimulatedOperator {
  static let passphrase: Sensitive = Sensitive("simulated passphrase")

  /// Whose session the current task belongs to.
  @TaskLocal static var current: SimulatedOperator?

  var name: String { String(state.specDirectory.split(separator: "/").last ?? "") }

  var path: String { state.path }

  var sharedVersion: Int { (try? state.sharedVersion()) ?? 0 }

  /// Whether the keys or the record have changed since the last version that was stored or pulled.
  var hasUnsharedChanges: Bool {
    guard let shared = try? state.shared() else { return false }
    return shared.digest != (try? state.digest())
  }

  /// Removes the key from the directory, so that only the passphrase opens newer versions.
  func loseSharedKey() {
    guard var record = try? state.shared() else { return }
    record.key = Data()
    try? state.record(shared: record)
  }

  /// Does what `state share` does, with a key whose passphrase is cheap to check.
  func share(in session: ClusterSession) async throws {
    let key: Data = try JSONEncoder().encode(
      EncryptedFile.Key(passphrase: Self.passphrase, work: 1)
    )
    try state.record(shared: SharedRecord(version: 0, digest: Digest(of: ""), key: key))
    try await SharedState(session).push()
  }
}
