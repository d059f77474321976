// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The files of a support bundle before they are packed.
///
/// All text enters through `add`, so no secret reaches the disk.
struct BundleDirectory: Sendable {
  private let directory: PrivateDirectory
  private let name: String
  private let redactor: Redactor

  /// `name` is the directory that the archive unpacks to.
  init(name: String, redactor: Redactor) throws {
    directory = try PrivateDirectory()
    self.name = name
    self.redactor = redactor
  }

  func add(_ text: String, as file: String) throws {
    let path = "\(directory.path)/\(name)/\(file)"
    try Files.makeDirectory(path.parentDirectory)
    // People will view these files in a terminal.
    let safe = TerminalText.escape(redactor.redact(text), keepingLines: true)
    try AtomicFile.write(Array(safe.utf8), to: path, isSynced: false)
  }

  static func json(_ value: some Encodable) throws -> String {
    (JSONValue.parse(Array(try JSONEncoder().encode(value))) ?? .null).json
  }

  /// Writes a .tar.gz with mode 0600.
  func pack(to path: String) async throws {
    let archive = "\(directory.path)/bundle.tar.gz"
    let outcome = try await LocalCommand("tar", "-czf", archive, "-C", directory.path, name)
      .outcome()
    guard outcome.exitCode == 0, let bytes = FileManager.default.contents(atPath: archive) else {
      throw Failure(
        .state,
        "cannot pack the support bundle",
        why: outcome.error,
        remedy: "free some disk space, or set TMPDIR to another directory"
      )
    }
    try AtomicFile.write(Array(bytes), to: path)
  }
}
