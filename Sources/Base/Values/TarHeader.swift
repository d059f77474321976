// SPDX-License-Identifier: Apache-2.0

/// The block before each member of a tar archive.
///
/// Source: POSIX.1-2017, pax, "ustar Interchange Format", and GNU tar's numbers in base 256.
package struct TarHeader: Sendable {
  package let name: String
  package let size: Int
  package let type: UInt8

  /// Returns nil if the block is damaged, or is no header.
  package init?(_ block: [UInt8]) {
    guard block.count == Tar.blockSize, let size = Self.number(block[124..<136]) else { return nil }
    // The checksum's own bytes count as spaces.
    let sum: Int = block.indices.reduce(0) { $0 + ((148..<156).contains($1) ? 32 : Int(block[$1])) }
    guard Self.number(block[148..<156]) == sum else { return nil }
    // GNU tar, which has a different magic, stores times in the field of the prefix.
    let prefix: String = Self.text(block[257..<263]) == "ustar" ? Self.text(block[345..<500]) : ""
    name = (prefix.isEmpty ? "" : prefix + "/") + Self.text(block[0..<100])
    self.size = size
    type = block[156]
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
