// SPDX-License-Identifier: Apache-2.0

import Values

/// Terraform's colors for a plan: green for additions, red for removals, yellow for the rest.
enum PlanColors {
  /// The ECMA-48 color code for each change symbol.
  private static let codes: [Character: Int] = [
    "+": 32, ">": 32, "-": 31, "~": 33, "!": 33, "^": 33,
  ]

  /// Whether the user of a terminal wants colors.
  ///
  /// Source: no-color.org.
  static func areWanted(_ environment: [String: String]) -> Bool {
    environment["NO_COLOR", default: ""].isEmpty && environment["TERM"] != "dumb"
  }

  /// Returns the text of a plan with colors, and with no control characters other than the color
  /// codes.
  static func paint(_ plan: String, columns: Int? = nil) -> String {
    LineWrapper.plan(TerminalText.escape(plan, keepingLines: true), columns: columns)
      .map { (line: String) -> String in
        let indent = line.prefix { $0 == " " }
        let text = line.dropFirst(indent.count)
        if indent.isEmpty, !text.isEmpty {
          return styled(text, text.hasPrefix("warning:") ? 33 : 1)
        }
        guard let code = text.first.flatMap({ codes[$0] }) else { return line }
        return switch indent.count {
        case 2, 4: indent + styled(text.prefix(1), code) + text.dropFirst()
        // A line of a diff; unchanged lines have one more space.
        case 8: indent + styled(text, code)
        default: line
        }
      }.joined(separator: "\n")
  }

  /// Returns a result in green or red, with no control characters other than the color codes.
  static func paint(_ result: String, isGood: Bool) -> String {
    TerminalText.escape(result, keepingLines: true)
      .split(separator: "\n", omittingEmptySubsequences: false)
      .map { $0.isEmpty ? "" : styled($0, isGood ? 32 : 31) }.joined(separator: "\n")
  }

  private static func styled(_ text: Substring, _ code: Int) -> String {
    "\u{1B}[\(code)m\(text)\u{1B}[0m"
  }
}
