// SPDX-License-Identifier: Apache-2.0

package import BackupFiles
import Engine
import Essentials
import Planner
import Platform
import Transport
import Values

/// The volumes in a file or a repository, which go to their hosts without a stop on this disk.
package struct BackupVolumes: Sendable {
  /// Passes the tar archive of the copy with a number to a sink; numbers rise from call to call.
  typealias Reader = @Sendable (Int, @escaping ByteSink) async throws -> Void

  let saved: SavedVolumes
  private let open: @Sendable () throws -> Reader

  static let listName: String = "volumes.json"

  init(saved: SavedVolumes, open: @escaping @Sendable () throws -> Reader) {
    self.saved = saved
    self.open = open
  }

  /// Reads the list from the unpacked backup; a backup without one has no volumes.
  /// - Throws: `Failure` (`invalidInput`) if the list is damaged.
  package init(file: String, key: EncryptedFile.Key, unpackedIn directory: String) throws {
    open = {
      let reader = try BackupReader(file, key: key)
      return { try await reader.read(volume: $0, $1) }
    }
    let list: Data? = FileManager.default.contents(atPath: "\(directory)/\(Self.listName)")
    do {
      saved =
        try list.map { try JSONDecoder().decode(SavedVolumes.self, from: $0) } ?? SavedVolumes()
    } catch {
      throw Failure(
        .invalidInput,
        "cannot read the list of volumes in \(file)",
        why: Failure.reason(of: error)
      )
    }
  }

  /// - Throws: `Failure` (`invalidInput`) if the file is damaged where it has volumes.
  func verify() async throws {
    try await read(saved.copies) { _, archive in try await archive { _ in } }
  }

  /// Calls `body` with each copy and its tar archive, one after the other.
  func read(
    _ copies: [SavedVolumes.Copy],
    _ body: (SavedVolumes.Copy, @escaping ByteSource) async throws -> Void
  ) async throws {
    let reader: Reader = try open()
    for copy in copies.sorted(by: { $0.number < $1.number }) {
      try await body(copy) { try await reader(copy.number, $0) }
    }
  }
}
