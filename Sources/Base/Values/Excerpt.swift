// SPDX-License-Identifier: Apache-2.0

/// Quotes user input for messages, short and on one line.
package enum Excerpt {
  package static func quoted(_ text: String) -> String {
    var shown = ""
    for scalar in text.unicodeScalars.prefix(60) {
      shown += isHarmless(scalar) ? String(scalar) : "?"
    }
    if text.unicodeScalars.count > 60 { shown += "…" }
    return "'\(shown)'"
  }

  /// Whether a terminal displays the character without side effects.
  package static func isHarmless(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .surrogate,
      .unassigned:
      false
    default: true
    }
  }
}
