// SPDX-License-Identifier: Apache-2.0

import TestSupport

/// Changes inputs at random: bytes, pieces, words, numbers and lines.
struct Mutator {
  let words: [String]
  var random: SeededGenerator

  private static let longest = 16 << 10

  /// The edges of integer types, and what number parsers accept by accident.
  private static let numbers = [
    "0", "-1", "+1", "00", "255", "256", "65536", "2147483648", "4294967296", "1e999", "0x10",
    "9223372036854775807", "-9223372036854775808", "18446744073709551616", "",
  ]

  /// Line ends, terminal controls, and characters that join their neighbours or look like digits.
  private static let characters = [
    "\n", "\r\n", "\r", "\t", " ", "\0", "\u{1B}[2J", "\u{7F}", "\u{85}", "\u{9B}", "\u{A0}",
    "\u{301}", "\u{600}", "\u{663}", "\u{200D}", "\u{2028}", "\u{202E}", "\u{FEFF}", "\u{1F600}",
  ]

  mutating func number(below limit: Int) -> Int { Int(random.next() % UInt64(limit)) }

  /// Makes one change; `donor` is another valid input.
  mutating func mutate(_ bytes: inout [UInt8], donor: [UInt8]) {
    let place = number(below: bytes.count + 1)
    let piece = place..<min(bytes.count, place + 1 + number(below: 1 << number(below: 6)))
    switch number(below: 12) {
    case 0: bytes.replaceSubrange(piece.prefix(1), with: [UInt8(number(below: 256))])
    case 1: if !piece.isEmpty { bytes[place] ^= 1 << UInt8(number(below: 7)) }
    case 2: bytes.removeSubrange(piece)
    case 3: if number(below: 4) == 0 { bytes.removeSubrange(place...) }
    case 4:
      let copies = repeatElement(Array(bytes[piece]), count: 1 << number(below: 9))
      bytes.insert(contentsOf: copies.joined(), at: place)
    case 5: bytes.insert(contentsOf: pick(Self.characters), at: place)
    case 6: bytes.insert(contentsOf: pick(words), at: place)
    case 7: bytes.replaceSubrange(Self.run(in: bytes, at: place) { $0 > 0x2f }, with: pick(words))
    case 8:
      let start = bytes[place...].firstIndex(where: Self.isDigit) ?? place
      bytes.replaceSubrange(Self.run(in: bytes, at: start, Self.isDigit), with: pick(Self.numbers))
    case 9: bytes.removeSubrange(Self.line(in: bytes, at: place))
    case 10:
      let line = donor[Self.line(in: donor, at: number(below: donor.count))]
      bytes.insert(contentsOf: line, at: Self.line(in: bytes, at: place).lowerBound)
    default:
      let start = number(below: donor.count)
      bytes.replaceSubrange(piece, with: donor[start...].prefix(number(below: 40)))
    }
    bytes.removeLast(max(0, bytes.count - Self.longest))
  }

  private mutating func pick(_ texts: [String]) -> [UInt8] {
    texts.isEmpty ? [] : texts[number(below: texts.count)].bytes
  }

  private static func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }

  /// Returns the line at `place`, with its end.
  private static func line(in bytes: [UInt8], at place: Int) -> Range<Int> {
    let text = run(in: bytes, at: place) { $0 != 0x0a }
    return text.lowerBound..<min(bytes.count, text.upperBound + 1)
  }

  /// Returns the bytes around `place` that are all of one kind.
  private static func run(
    in bytes: [UInt8],
    at place: Int,
    _ belongs: (UInt8) -> Bool
  ) -> Range<Int> {
    var start = place
    var end = place
    while start > 0, belongs(bytes[start - 1]) { start -= 1 }
    while end < bytes.count, belongs(bytes[end]) { end += 1 }
    return start..<end
  }
}
