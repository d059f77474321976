// SPDX-License-Identifier: Apache-2.0

/// Quotes text for POSIX shells.
package enum Shell {
  /// Returns a word that every POSIX shell reads as `text`; plain words need no quotes.
  package static func quote(_ text: String) -> String {
    if !text.isEmpty, text.utf8.allSatisfy(isPlain) { return text }
    // Compare scalars: a quote and a combining mark after it are one Character, unequal to a quote.
    var word = "'"
    for scalar in text.unicodeScalars {
      if scalar == "'" { word += "'\\''" } else { word.unicodeScalars.append(scalar) }
    }
    return word + "'"
  }

  /// Returns a command line of quoted words.
  package static func command(_ words: [String]) -> String {
    words.map(quote).joined(separator: " ")
  }

  /// Returns the text of an embedded shell file without its header, which ends at the first empty line.
  package static func library(_ file: [UInt8]) -> String {
    let text = String(decoding: file, as: UTF8.self)
    let start = text.firstRange(of: "\n\n")?.upperBound ?? text.startIndex
    return String(text[start...].dropLast())
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"):
      true
    default: "@%+:,./-_".utf8.contains(byte)
    }
  }
}
