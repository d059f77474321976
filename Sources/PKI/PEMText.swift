// SPDX-License-Identifier: Apache-2.0

/// Splits files that have several certificates or keys.
package enum PEMText {
  /// Returns each block with this label, unparsed.
  package static func blocks(_ label: String, in text: String) -> [String] {
    let end: String = "-----END \(label)-----\n"
    return text.split(separator: end, omittingEmptySubsequences: false).dropLast()
      .map { String($0) + end }
  }
}
