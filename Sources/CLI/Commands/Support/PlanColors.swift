// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Values

/// Terraform's colors for a plan: green for additions, red for removals, yellow for the rest.
enum PlanColors {
  /// Whether the user of a terminal wants colors.
  ///
  /// Source: no-color.org.
  static func areWanted(_ environment: [String: String]) -> Bool {
    environment["NO_COLOR", default: ""].isEmpty && environment["TERM"] != "dumb"
  }

  /// Returns the text of a plan with colors, and with no control characters other than the color
  /// codes.
  static func paint(_ plan: [PlanLine], columns: Int? = nil) -> String {
    plan.flatMap { (line: PlanLine) -> [String] in
      let rows: [String] = LineWrapper.plan(line, columns: columns).map {
        TerminalText.escape($0, keepingLines: true)
      }
      return rows.prefix(1).map { painted($0[...], as: line) } + rows.dropFirst()
    }.map { $0 + "\n" }.joined()
  }

  /// Colors `row`, which is the start of `line`.
  private static func painted(_ row: Substring, as line: PlanLine) -> String {
    let margin: Substring = row.prefix(line.indent)
    let rest: Substring = row.dropFirst(line.indent)
    switch (line, line.action) {
    case (.heading, _): return styled(row, 1)
    case (.warning, _): return styled(row, 33)
    case (.diff, let action?): return margin + styled(rest, code(of: action))
    case (_, let action?):
      return "\(margin)\(styled(rest.prefix(1), code(of: action)))\(rest.dropFirst())"
    case (_, nil): return String(row)
    }
  }

  /// The ECMA-48 color code.
  private static func code(of action: Change.Action) -> Int {
    switch action {
    case .create, .start: 32
    case .remove: 31
    case .update, .restart, .reload: 33
    }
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
