// SPDX-License-Identifier: Apache-2.0

/// Makes untrusted text safe to print: a host's file must not control the operator's terminal.
package enum TerminalText {
  /// Escapes control characters and direction marks as JSON does, so that JSON keeps its meaning.
  ///
  /// Tabs are preserved, and so are line breaks if `lines` is true.
  package static func escape(_ text: String, keepingLines lines: Bool = false) -> String {
    if text.utf8.allSatisfy({ (0x20..<0x7f).contains($0) || $0 == 0x0a && lines }) { return text }
    guard text.unicodeScalars.contains(where: { isUnsafe($0, lines) }) else { return text }
    var safe = ""
    for scalar in text.unicodeScalars {
      if isUnsafe(scalar, lines) {
        for unit in String(scalar).utf16 {
          let digits = String(unit, radix: 16)
          safe += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        }
      } else {
        safe.unicodeScalars.append(scalar)
      }
    }
    return safe
  }

  private static func isUnsafe(_ scalar: Unicode.Scalar, _ lines: Bool) -> Bool {
    switch scalar.value {
    case 0x09: false
    case 0x0a: !lines
    case 0..<0x20, 0x7f..<0xa0: true
    // Zero-width and direction marks, line and paragraph separators, the byte order mark.
    case 0x200b...0x200f, 0x2028...0x202e, 0x2060...0x206f, 0xfeff, 0xe0000...0xe007f: true
    default: false
    }
  }
}
