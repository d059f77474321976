// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Packs and unpacks the archives of backups and of shared state.
package protocol Archiver: Sendable {
  func pack(_ names: [String], in directory: String, to archive: String) async throws
  func unpack(_ archive: String, into directory: String) async throws
}

/// This machine's tar, with gzip.
struct TarArchiver: Archiver {
  func pack(_ names: [String], in directory: String, to archive: String) async throws {
    try await tar(["-czf", archive, "-C", directory] + names)
  }

  func unpack(_ archive: String, into directory: String) async throws {
    try await tar(["-xf", archive, "--no-same-owner", "-C", directory])
  }

  /// Packs without compression, and with nothing after the two blocks that end an archive.
  func packPlain(_ names: [String], in directory: String, to archive: String) async throws {
    try await tar(["-b", "1", "-cf", archive, "-C", directory] + names)
  }

  private func tar(_ arguments: [String]) async throws {
    let outcome = try await LocalCommand(["tar"] + arguments).outcome()
    guard outcome.exitCode == 0 else {
      throw Failure(.state, "tar failed", why: outcome.error, remedy: "free some disk space")
    }
  }
}
