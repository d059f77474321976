// SPDX-License-Identifier: Apache-2.0

import Values

/// Embeds file contents in scripts.
///
/// Scripts print them with the shell's own `printf`, so that secrets appear neither in the output
/// of `ps` nor in the temporary files of here-documents.
enum ShellContent {
  /// Returns a command that prints exactly `bytes`; a redirection may follow.
  static func printing(_ bytes: [UInt8]) -> String {
    word(bytes).map { "printf '%s' \($0)" } ?? octal(bytes)
  }

  /// Returns the bytes as a quoted word, or nil if some are not printable.
  private static func word(_ bytes: [UInt8]) -> String? {
    guard let text = String(validating: bytes, as: UTF8.self),
      text.unicodeScalars.allSatisfy(isPlain)
    else { return nil }
    return quote(text)
  }

  /// Quotes plain words too, so that all contents look the same.
  private static func quote(_ text: String) -> String {
    // Split by Unicode scalar, because a quote followed by a combining mark is a single Character
    // and would not be escaped.
    let parts = text.unicodeScalars.split(separator: "'", omittingEmptySubsequences: false)
    return "'" + parts.map(String.init).joined(separator: "'\\''") + "'"
  }

  /// Excludes control characters, because some shells use them internally.
  private static func isPlain(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0x09, 0x0a: true
    case 0..<0x20, 0x7f..<0xa0, 0x200b...0x200f, 0x2028...0x202e, 0x2060...0x206f, 0xfeff: false
    default: true
    }
  }

  private static func octal(_ bytes: [UInt8]) -> String {
    let width = 64
    let chunks = stride(from: 0, to: bytes.count, by: width).map { start in
      let digits = bytes[start..<min(start + width, bytes.count)].map { byte in
        let octal = String(byte, radix: 8)
        return "\\" + String(repeating: "0", count: 3 - octal.count) + octal
      }
      return "  printf '\(digits.joined())'"
    }
    return "{\n" + chunks.joined(separator: " &&\n") + "\n}"
  }
}
