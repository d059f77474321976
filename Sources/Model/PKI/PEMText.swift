// SPDX-License-Identifier: Apache-2.0

import Values

/// Prepares PEM for its strict parser.
package enum PEMText {
  /// Returns each complete block with this label, unparsed, and without the text around it.
  package static func blocks(_ label: String, in text: String) -> [String] {
    let end: String = "-----END \(label)-----"
    return text.split(separator: end, omittingEmptySubsequences: false).dropLast().compactMap {
      part in
      part.firstRange(of: "-----BEGIN \(label)-----").map { "\(part[$0.lowerBound...])\(end)\n" }
    }
  }

  /// Returns the text without editing and pasting artifacts: whitespace, empty lines, other line
  /// endings.
  static func cleaned(_ bytes: [UInt8]) -> String {
    let lines = UserText.string(bytes).replacing("\u{FEFF}", with: "").split(
      whereSeparator: \.isNewline
    )
    return lines.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
      .filter { !$0.isEmpty }.map { $0 + "\n" }.joined()
  }
}
