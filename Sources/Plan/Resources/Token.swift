// SPDX-License-Identifier: Apache-2.0

import Values

/// Encodes names as single words, for manifests and the output of scripts.
///
/// Percent-encoding replaces blanks, quotes and control characters.
enum Token {
  static func encode(_ text: String) -> String {
    if text.utf8.allSatisfy(isPlain) { return text }
    var word: [UInt8] = []
    for byte in text.utf8 {
      if isPlain(byte) {
        word.append(byte)
      } else {
        word.append(UInt8(ascii: "%"))
        word += Hex.encode([byte]).utf8
      }
    }
    return String(decoding: word, as: UTF8.self)
  }

  /// Returns nil for a word that `encode` never returns.
  static func decode(_ word: some StringProtocol) -> String? {
    if word.utf8.allSatisfy(isPlain) { return String(word) }
    var bytes: [UInt8] = []
    var rest = Array(word.utf8)[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%") {
        guard let decoded = Hex.decode(rest.prefix(2)), decoded.count == 1 else { return nil }
        bytes += decoded
        rest = rest.dropFirst(2)
      } else {
        guard isPlain(byte) else { return nil }
        bytes.append(byte)
      }
    }
    return String(validating: bytes, as: UTF8.self)
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"):
      true
    case UInt8(ascii: "@"), UInt8(ascii: "+"), UInt8(ascii: "="), UInt8(ascii: ":"),
      UInt8(ascii: ","), UInt8(ascii: "."), UInt8(ascii: "/"), UInt8(ascii: "-"),
      UInt8(ascii: "_"):
      true
    default: false
    }
  }
}

extension ResourceID {
  /// The id as a single word.
  var token: String { Token.encode(description) }

  init?(token: some StringProtocol) {
    guard let text = Token.decode(token), let id = Self(text) else { return nil }
    self = id
  }
}

extension String {
  /// The lines without their line ends.
  ///
  /// Splits bytes, because CR LF is a single `Character` unequal to a line end.
  var byteLines: [String] { parts(between: UInt8(ascii: "\n")) }

  /// The words of a line.
  var words: [String] { parts(between: UInt8(ascii: " ")).filter { !$0.isEmpty } }

  /// Splits the raw UTF-8 bytes, because each host sends hundreds of lines and `String` views split
  /// slowly.
  private func parts(between separator: UInt8) -> [String] {
    var text = self
    return text.withUTF8 { bytes in
      bytes.split(separator: separator, omittingEmptySubsequences: false).map {
        String(decoding: UnsafeBufferPointer(rebasing: $0), as: UTF8.self)
      }
    }
  }
}
