// SPDX-License-Identifier: Apache-2.0

import SystemPackage
package import Values

/// The dynamic loader and the release of glibc that a binary needs.
///
/// Source: elf(5); "Symbol Versioning" in the Linux Standard Base, for `Elfxx_Verneed`.
package struct ELFLinkage: Sendable, Equatable {
  package let loader: String
  /// The newest symbol version `GLIBC_2.N`; nil if the binary names none.
  package let glibc: Minor?

  /// Reads a file; nil if it is static, is not a Linux binary, or cannot be read.
  package init?(ofFile path: String) {
    guard let file = try? FileDescriptor.open(path, .readOnly, options: .closeOnExec) else {
      return nil
    }
    defer { try? file.close() }
    let reader = Reader(file: file)
    guard let header = ELFHeader(reader.bytes(at: 0, count: 64)),
      let loader = reader.loader(word: header.wordSize)
    else { return nil }
    self.loader = loader
    glibc = reader.neededVersions(word: header.wordSize).compactMap { name -> Minor? in
      guard name.hasPrefix("GLIBC_") else { return nil }
      let numbers = name.dropFirst("GLIBC_".count).split(separator: ".").prefix(2)
      return Minor(numbers.joined(separator: "."))
    }.max()
  }
}

extension ELFHeader {
  /// The size of an address in bytes.
  fileprivate var wordSize: Int { architecture == .amd64 || architecture == .arm64 ? 8 : 4 }
}

/// Reads parts of a little-endian ELF file; bytes beyond the end of the file read as 0.
private struct Reader {
  let file: FileDescriptor

  /// A limit far above the number of headers, libraries and versions in a real binary.
  private static let longestTable = 256
  private static let interpreterType = 3
  private static let versionNeedsType = 0x6fff_fffe
  private static let weakFlag = 2

  func loader(word: Int) -> String? {
    let headers = table(at: number(at: 24 + word, size: word), sizeAt: 30 + 3 * word)
    return headers.first { number(at: $0, size: 4) == Self.interpreterType }
      .map { text(at: number(at: $0 + word, size: word)) }
  }

  func neededVersions(word: Int) -> [String] {
    let sections = table(at: number(at: 24 + 2 * word, size: word), sizeAt: 34 + 3 * word)
    func content(of section: Int) -> Int { number(at: section + 8 + 2 * word, size: word) }
    guard
      let needs = sections.first(where: { number(at: $0 + 4, size: 4) == Self.versionNeedsType }),
      let names = sections.dropFirst(number(at: needs + 8 + 4 * word, size: 4)).first
    else { return [] }
    return chain(from: content(of: needs))
      .flatMap { library in chain(from: library + number(at: library + 8, size: 4)) }
      .filter { number(at: $0 + 4, size: 2) & Self.weakFlag == 0 }
      .map { text(at: content(of: names) + number(at: $0 + 8, size: 4)) }
  }

  /// Returns the offsets of a table's entries, whose size and count are at `field`.
  private func table(at start: Int, sizeAt field: Int) -> [Int] {
    let size = number(at: field, size: 2)
    let count = number(at: field + 2, size: 2)
    return (0..<min(count, Self.longestTable)).map { start + $0 * size }
  }

  /// Returns the offsets of a linked list's entries; byte 12 of each holds the distance to the
  /// next.
  private func chain(from start: Int) -> [Int] {
    let entries = sequence(first: start) { entry in
      let distance = number(at: entry + 12, size: 4)
      return distance == 0 ? nil : entry + distance
    }
    return Array(entries.prefix(Self.longestTable))
  }

  private func text(at offset: Int) -> String {
    String(decoding: bytes(at: offset, count: 256).prefix { $0 != 0 }, as: UTF8.self)
  }

  /// Reads at most 48 bits, so that sums of offsets cannot overflow.
  private func number(at offset: Int, size: Int) -> Int {
    bytes(at: offset, count: min(size, 6)).reversed().reduce(0) { $0 << 8 | Int($1) }
  }

  func bytes(at offset: Int, count: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      let target = UnsafeMutableRawBufferPointer(start: buffer.baseAddress, count: count)
      filled = (try? file.read(fromAbsoluteOffset: Int64(offset), into: target)) ?? 0
    }
  }
}
