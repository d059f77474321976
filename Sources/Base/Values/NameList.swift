// SPDX-License-Identifier: Apache-2.0

/// Formats lists of host names for messages.
package enum NameList {
  /// Returns a list that stays short in a large cluster: `a, b, c, d, e and 7 more`.
  package static func of(_ names: [String]) -> String {
    let most = 5
    return names.prefix(most).joined(separator: ", ")
      + (names.count > most ? " and \(names.count - most) more" : "")
  }
}
