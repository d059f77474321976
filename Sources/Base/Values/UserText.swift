// SPDX-License-Identifier: Apache-2.0

/// Decodes text as editors and shells save it.
///
/// Notepad can put a byte order mark before UTF-8, and `>` in Windows PowerShell writes UTF-16.
package enum UserText {
  /// Why a text has NUL characters, and the remedy.
  package static let nulAdvice = "if the file is UTF-16 or UTF-32, save it as UTF-8"

  /// Returns the text in UTF-8, without a byte order mark.
  ///
  /// Input without a UTF-8 or UTF-16 byte order mark is returned unchanged.
  package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes[3...]) }
    // The UTF-32 byte order mark begins with the UTF-16 mark.
    let isLittleEndian =
      bytes.starts(with: [0xFF, 0xFE]) && !bytes.starts(with: [0xFF, 0xFE, 0, 0])
    guard isLittleEndian || bytes.starts(with: [0xFE, 0xFF]) else { return bytes }
    let (low, high) = isLittleEndian ? (0, 1) : (1, 0)
    let units = (1..<bytes.count / 2).lazy.map {
      UInt16(bytes[2 * $0 + high]) << 8 | UInt16(bytes[2 * $0 + low])
    }
    // `String(data:encoding:)` would drop a truncated last character, and fail for other damage.
    let damage: String = bytes.count.isMultiple(of: 2) ? "" : "\u{FFFD}"
    return Array((String(decoding: units, as: UTF16.self) + damage).utf8)
  }

  /// Returns the text, with U+FFFD in the place of invalid bytes.
  package static func string(_ bytes: [UInt8]) -> String {
    String(decoding: utf8(bytes), as: UTF8.self)
  }
}
