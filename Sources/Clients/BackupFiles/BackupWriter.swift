// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Writes a backup: a tar archive, in gzip's format, encrypted with age.
///
/// The first gzip member has the cluster's own files, compressed. The second has the volumes, as they
/// are. A tar header needs a size, so each volume's archive is split like `split` would do it:
/// `volumes/NUMBER.tar.00000000` and so on.
package actor BackupWriter {
  static let partSize: Int = 4 << 20

  private let file: AgeWriter
  private var member: Gzip
  private var part: [UInt8] = []
  private var partCount: Int = 0
  private var volume: Int = 0

  /// Starts the file with the members of `archive`, a tar archive that ends with two empty blocks.
  ///
  /// Nothing is left of the file unless `finish` succeeds.
  package init(_ path: String, key: EncryptedFile.Key, archive: String) throws {
    let file: AgeWriter = try AgeWriter(path, key: key)
    let source: SourceFile = try SourceFile(archive)
    let first: Gzip = try Gzip(.compress)
    var rest: [UInt8] = []
    while case let bytes = try source.read(upTo: 1 << 20), !bytes.isEmpty {
      rest += bytes
      try file.write(rest.dropLast(Tar.end.count), through: first)
      rest = Array(rest.suffix(Tar.end.count))
    }
    guard rest == Tar.end else { throw Failure(.internalError, "tar has not ended \(archive)") }
    try file.write([], through: first, isLast: true)
    self.file = file
    member = try Gzip(.store)
  }

  static func prefix(ofVolume number: Int) -> String { "volumes/\(number).tar." }

  /// Appends to the archive of a volume; one volume must be complete before the next begins.
  package func append(_ bytes: [UInt8], toVolume number: Int) throws {
    if number != volume {
      try writePart()
      (volume, partCount) = (number, 0)
    }
    part += bytes
    if part.count >= Self.partSize { try writePart() }
  }

  package func finish() throws {
    try writePart()
    try file.write(Tar.end[...], through: member, isLast: true)
    try file.finish()
  }

  /// Removes the file now, so that another writer can take its name.
  package func abandon() { file.file.discard() }

  private func writePart() throws {
    guard !part.isEmpty else { return }
    let digits = String(String(100_000_000 + partCount).dropFirst())
    let name: String = Self.prefix(ofVolume: volume) + digits
    let header: [UInt8] = Tar.header(Tar.Entry(path: name, mode: 0o600, content: .file(part)))
    for bytes in [header, part, Tar.padding(after: part.count)] {
      try file.write(bytes[...], through: member)
    }
    part.removeAll(keepingCapacity: true)
    partCount += 1
  }
}

extension AgeWriter {
  fileprivate func write(_ bytes: ArraySlice<UInt8>, through member: Gzip, isLast: Bool = false)
    throws
  {
    var rest: ArraySlice<UInt8> = bytes
    while isLast ? !member.hasEnded : !rest.isEmpty {
      try write(member.next(1 << 16, from: &rest, isLast: isLast))
    }
  }
}
