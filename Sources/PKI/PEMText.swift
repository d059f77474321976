// SPDX-License-Identifier: Apache-2.0

import Values

/// Prepares PEM for its strict parser.
enum PEMText {
  /// Returns the text without what editors and pasting add: blanks, empty lines, other line ends.
  static func cleaned(_ bytes: [UInt8]) -> String {
    let lines = UserText.string(bytes).replacing("\u{FEFF}", with: "").split(
      whereSeparator: \.isNewline
    )
    return lines.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
      .filter { !$0.isEmpty }.map { $0 + "\n" }.joined()
  }
}
