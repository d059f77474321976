// SPDX-License-Identifier: Apache-2.0

package import BackupFiles
import Engine
import Essentials
import Planner
import Platform
import Transport
import Values

/// The volumes in a backup's file, which go from there to their hosts without a stop on this disk.
package struct BackupVolumes: Sendable {
  let saved: SavedVolumes
  private let file: String
  private let key: EncryptedFile.Key

  static let listName: String = "volumes.json"

  /// Reads the list from the unpacked backup; a backup without one has no volumes.
  /// - Throws: `Failure` (`invalidInput`) if the list is damaged.
  package init(file: String, key: EncryptedFile.Key, unpackedIn directory: String) throws {
    self.file = file
    self.key = key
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
    let reader: BackupReader = try BackupReader(file, key: key)
    for copy in copies.sorted(by: { $0.number < $1.number }) {
      try await body(copy) { try await reader.read(volume: copy.number, $0) }
    }
  }
}
