// SPDX-License-Identifier: Apache-2.0

import Crypto
package import Values

/// Reads what `BackupWriter` has written, once from its start to its end.
///
/// A file of one gzip member, such as an earlier backup or a shared state, has no volumes.
package actor BackupReader {
  private let file: AgeReader
  private var member: Gzip
  private var input: ArraySlice<UInt8> = []
  private var isPastCluster: Bool = false
  /// The header of the next part, if it was read already.
  private var ahead: TarHeader?

  package nonisolated let key: EncryptedFile.Key

  /// - Throws: `Failure` (`invalidInput`) if the passphrase is wrong.
  package init(_ path: String, passphrase: Sensitive) throws {
    try self.init(path) { try EncryptedFile.fileKey(in: $0, passphrase: passphrase) }
  }

  package init(_ path: String, key: EncryptedFile.Key) throws {
    try self.init(path) { _ in SymmetricKey(data: key.bytes) }
  }

  private init(_ path: String, open: @Sendable (AgeHeader) throws -> SymmetricKey) throws {
    let file: AgeReader = try AgeReader(path, open: open)
    key = file.key
    self.file = file
    member = try Gzip(.expand)
  }

  /// Writes the cluster's own files to `path` as a tar archive; call it before `read`.
  package func readCluster(to path: String) throws {
    let archive: PendingFile = try PendingFile(path)
    while !member.hasEnded { try archive.write(expand(upTo: 1 << 18)) }
    // Without volumes, this reaches the end of the file, and so finds any damage.
    input += try file.read() ?? []
    try archive.write(Tar.end)
    try archive.finish()
  }

  /// Passes the archive of a volume to `take`; numbers must rise from call to call.
  /// - Throws: `Failure` (`invalidInput`) if the file is damaged.
  package func read(volume number: Int, _ take: @Sendable ([UInt8]) async throws -> Void)
    async throws
  {
    if !isPastCluster {
      while !member.hasEnded { _ = try expand(upTo: 1 << 18) }
      member = try Gzip(.expand)
      isPastCluster = true
    }
    var hasBegun: Bool = false
    while let header = try ahead ?? TarHeader(exactly(Tar.blockSize)) {
      let isWanted: Bool = header.name.hasPrefix(BackupWriter.prefix(ofVolume: number))
      ahead = hasBegun && !isWanted ? header : nil
      guard ahead == nil else { return }
      hasBegun = isWanted
      var left: Int = header.size
      while left > 0 {
        try Task.checkCancellation()
        let bytes: [UInt8] = try exactly(min(left, 1 << 18))
        left -= bytes.count
        if isWanted { try await take(bytes) }
      }
      _ = try exactly(Tar.padding(after: header.size).count)
    }
    guard hasBegun else { throw file.damage }
  }

  private func exactly(_ count: Int) throws -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(count)
    while bytes.count < count {
      guard !member.hasEnded else { throw file.damage }
      bytes += try expand(upTo: count - bytes.count)
    }
    return bytes
  }

  private func expand(upTo limit: Int) throws -> [UInt8] {
    while true {
      guard let bytes = try? member.next(limit, from: &input) else { throw file.damage }
      if !bytes.isEmpty || member.hasEnded { return bytes }
      guard input.isEmpty, let piece = try file.read() else { throw file.damage }
      input = piece[...]
    }
  }
}
