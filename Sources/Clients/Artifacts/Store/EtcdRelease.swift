// SPDX-License-Identifier: Apache-2.0

import Values

/// Reads an etcd binary's version without running it, as it may be for another platform.
///
/// The release is in a Go string variable: an address and a length, in a writable segment. Source:
/// version/version.go of etcd; elf(5).
struct EtcdRelease {
  private struct Segment {
    let content: ArraySlice<UInt8>
    let address: Int
    let isWritable: Bool
  }

  let bytes: [UInt8]

  /// The size of an address.
  private var word: Int { number(at: 4, size: 1) == 2 ? 8 : 4 }

  /// The versions found in the binary's string variables; empty if its layout is not recognized.
  var all: [KubernetesVersion] {
    let segments = segments
    let word = word
    var found: Set<KubernetesVersion> = []
    for data in segments.filter(\.isWritable).map(\.content) {
      for place in stride(from: data.startIndex + word, to: data.endIndex, by: word)
      where bytes[place] == 5 || bytes[place] == 6 {
        let address: Int = number(at: place - word, size: word)
        guard let home = segments.last(where: { $0.address <= address }) else { continue }
        let text = home.content.dropFirst(address - home.address).prefix(Int(bytes[place]))
        // Skip 3.0.0, which etcd also embeds as its minimum cluster version.
        guard text.starts(with: "3.".utf8), number(at: place, size: word) == text.count,
          let release = KubernetesVersion(String(decoding: text, as: UTF8.self)),
          release.minor > Minor(3, 0)
        else { continue }
        found.insert(release)
      }
    }
    return found.sorted()
  }

  /// The PT_LOAD segments, which are sorted by address.
  private var segments: [Segment] {
    let table: Int = min(number(at: 24 + word, size: word), bytes.count)
    let size: Int = number(at: 30 + 3 * word, size: 2)
    let count: Int = number(at: 32 + 3 * word, size: 2)
    return (0..<count).compactMap { index -> Segment? in
      let header: Int = table + index * size
      guard number(at: header, size: 4) == 1 else { return nil }
      func field(_ position: Int) -> Int { number(at: header + position * word, size: word) }
      let flags: Int = number(at: header + (word == 8 ? 4 : 24), size: 4)
      return Segment(
        content: bytes.dropFirst(field(1)).prefix(field(4)),
        address: field(2),
        isWritable: flags & 2 != 0
      )
    }
  }

  /// Reads a little-endian number; bytes beyond the file count as 0.
  private func number(at offset: Int, size: Int) -> Int {
    let digits: ArraySlice<UInt8> = bytes.dropFirst(offset).prefix(size)
    return Int(clamping: digits.reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
  }
}
