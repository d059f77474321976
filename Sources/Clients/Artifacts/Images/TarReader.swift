// SPDX-License-Identifier: Apache-2.0

import SystemPackage

/// Reads small files from a tar archive that may be damaged or malicious.
///
/// Source: POSIX.1-2017, pax, "ustar Interchange Format", and GNU tar's numbers in base 256.
struct TarReader {
  /// Why a file cannot be read as a tar archive.
  struct Fault: Error, CustomStringConvertible {
    let description: String
  }

  private static let blockSize = 512
  /// A limit far above the file count of real image archives, which have a few files per layer.
  private static let mostFiles = 100_000

  /// Returns the files `names` from the archive at `path`, each with at most `limit` bytes.
  ///
  /// It skips the layers, so a large archive takes only a few reads.
  /// - Throws: `Fault` if it is not a complete archive, `Errno`.
  static func read(_ names: Set<String>, of path: String, limit: Int) throws -> [String: [UInt8]] {
    let descriptor = try FileDescriptor.open(path, .readOnly)
    return try descriptor.closeAfter {
      let end = Int(try descriptor.seek(offset: 0, from: .end))
      var found: [String: [UInt8]] = [:]
      var offset = 0
      for _ in 0..<mostFiles {
        let header = try read(blockSize, at: offset, of: descriptor)
        if offset == 0, header.starts(with: [0x1f, 0x8b]) {
          throw Fault(description: "it is compressed: run gunzip on it")
        }
        guard header.count == blockSize else {
          throw Fault(description: offset == 0 ? "it is not a tar archive" : "it is incomplete")
        }
        if header.allSatisfy({ $0 == 0 }) { return found }
        guard isHeader(header), let size = number(header[124..<136]), size <= end - offset else {
          throw Fault(description: "it is not a tar archive, or damaged at byte \(offset)")
        }
        let name = Self.name(in: header)
        offset += blockSize
        // Links, devices, directories and pipes have no content, whatever their size says.
        if (0x31...0x36).contains(header[156]) { continue }
        if let wanted = names.first(where: { $0 == name || "./" + $0 == name }),
          [0, 0x30].contains(header[156])
        {
          guard size <= limit else { throw Fault(description: "its \(wanted) is too large") }
          found[wanted] = try read(size, at: offset, of: descriptor)
        }
        offset += (size + blockSize - 1) / blockSize * blockSize
      }
      throw Fault(description: "it has too many files")
    }
  }

  private static func read(
    _ count: Int,
    at offset: Int,
    of descriptor: FileDescriptor
  ) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count {
        let rest = UnsafeMutableRawBufferPointer(
          rebasing: UnsafeMutableRawBufferPointer(buffer)[filled..<count]
        )
        let read = try descriptor.read(fromAbsoluteOffset: Int64(offset + filled), into: rest)
        if read == 0 { break }
        filled += read
      }
    }
  }

  /// Returns an entry's name, using the prefix field only in POSIX ustar headers.
  ///
  /// GNU tar, which has a different magic, stores times in that field.
  private static func name(in header: [UInt8]) -> String {
    let prefix = text(header[257..<263]) == "ustar" ? text(header[345..<500]) : ""
    return (prefix.isEmpty ? "" : prefix + "/") + text(header[0..<100])
  }

  /// Whether the checksum is right; its own bytes count as spaces.
  private static func isHeader(_ block: [UInt8]) -> Bool {
    let sum = block.indices.reduce(0) { $0 + ((148..<156).contains($1) ? 0x20 : Int(block[$1])) }
    return number(block[148..<156]) == sum
  }

  private static func number(_ field: ArraySlice<UInt8>) -> Int? {
    if let first = field.first, first & 0x80 != 0 {
      // Seven bytes are enough for every file size.
      guard first == 0x80, field.dropFirst().dropLast(7).allSatisfy({ $0 == 0 }) else { return nil }
      return field.suffix(7).reduce(0) { $0 << 8 | Int($1) }
    }
    let digits = text(field).drop { $0 == " " }.prefix { $0 != " " }
    // Check the digits first, because `Int` would also accept a sign.
    guard digits.utf8.allSatisfy({ (0x30...0x37).contains($0) }) else { return nil }
    return digits.isEmpty ? 0 : Int(digits, radix: 8)
  }

  private static func text(_ field: ArraySlice<UInt8>) -> String {
    String(decoding: field.prefix { $0 != 0 }, as: UTF8.self)
  }
}
