// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import SystemPackage
package import Values

/// A binary split into pieces, so that an interrupted upload loses little progress.
package struct PackedFile: Sendable, Equatable {
  package struct Piece: Sendable, Equatable {
    package var path: String
    package var digest: Values.Digest
    package var size: Int
  }

  package var pieces: [Piece]
  /// Whether the pieces together are a gzip file of the binary, and not the binary itself.
  package var isCompressed: Bool

  package static let pieceSize = 4 << 20
}

extension ArtifactStore {
  /// How long unused pieces stay in the cache.
  private static let piecesLifetime = 7 * 24 * 3600

  /// Returns the pieces of the file at `path`, which are cached for some days.
  ///
  /// An archive that is compressed already is only split.
  package func packed(_ path: String, digest: Values.Digest, compressing: Bool) async throws
    -> PackedFile
  {
    let isCompressed = compressing && !Self.isCompressed(path)
    let all = "\(cache)/pieces"
    let directory = "\(all)/\(digest.hex)" + (isCompressed ? ".gz" : "")
    if utimes(directory, nil) != 0 {
      try Files.makeDirectory(all)
      Self.removeUnused(in: all)
      try await Self.cut(path, into: directory, compressing: isCompressed)
    }
    let pieces = try Files.names(in: directory).map { name in
      guard let digest = Values.Digest(hex: String(name.suffix(64))),
        let status = FileStatus(of: "\(directory)/\(name)")
      else {
        throw Failure(.state, "\(directory) is damaged", remedy: "rm -r \(Shell.quote(directory))")
      }
      return PackedFile.Piece(path: "\(directory)/\(name)", digest: digest, size: status.size)
    }
    return PackedFile(pieces: pieces, isCompressed: isCompressed)
  }

  /// Removes the pieces of a file, for example because they did not reassemble into that file.
  package func discard(_ packed: PackedFile) {
    guard let first = packed.pieces.first else { return }
    try? Files.remove(first.path.parentDirectory)
  }

  /// Writes the pieces under a temporary name, because another run may do the same.
  private static func cut(_ path: String, into directory: String, compressing: Bool) async throws {
    let work = "\(directory).\(UUID().uuidString)"
    try Files.makeDirectory(work)
    defer { try? Files.remove(work) }
    // gzip -1 keeps up with a link of about 100 Mbit/s, at the cost of files that are an eighth
    // larger. The pipe hides gzip's exit code, so a marker file reports its failure.
    let gzip = #"{ gzip -1 -n -c <"$0" || : >failed; }"#
    let split = "split -b \(PackedFile.pieceSize) -a 4"
    _ = try await Tool.output(
      "sh",
      ["-c", compressing ? "\(gzip) | \(split) && [ ! -e failed ]" : #"\#(split) "$0""#, path],
      directory: work,
      purpose: "packing \(path)"
    )
    for name in Files.names(in: work) {
      let digest = try Files.digest(of: "\(work)/\(name)")
      try Files.move("\(work)/\(name)", to: "\(work)/\(name).\(digest.hex)")
    }
    do {
      try Files.settle(work, at: directory)
    } catch  where Files.exists(directory) {
      return
    }
  }

  private static func removeUnused(in directory: String) {
    for name in Files.names(in: directory) {
      var status = stat()
      guard stat("\(directory)/\(name)", &status) == 0,
        Int(Date().timeIntervalSince1970) - status.modified / 1_000_000_000 > piecesLifetime
      else { continue }
      try? Files.remove("\(directory)/\(name)")
    }
  }

  /// Whether a file starts with the gzip or Zstandard magic number (RFC 1952 and 8878).
  private static func isCompressed(_ path: String) -> Bool {
    guard let file = try? FileDescriptor.open(path, .readOnly) else { return false }
    defer { try? file.close() }
    var start = [UInt8](repeating: 0, count: 4)
    _ = try? start.withUnsafeMutableBytes { try file.read(into: $0) }
    return start.starts(with: [0x1f, 0x8b]) || start == [0x28, 0xb5, 0x2f, 0xfd]
  }
}
