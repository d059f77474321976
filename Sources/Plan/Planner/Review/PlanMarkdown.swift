// SPDX-License-Identifier: Apache-2.0

import Resources

/// Renders a plan as a comment on a pull request.
package enum PlanMarkdown {
  /// GitHub limits comments to 65,536 characters.
  private static let longest = 60_000

  /// Returns the plan's summary, `meaning` lines and warnings, the collapsed details, and the
  /// losses.
  package static func render(_ plan: ClusterPlan, _ detail: PlanDetail, reasons: Bool) -> String {
    let previous = plan.former.map { "\($0) → " } ?? ""
    var parts = ["### Plan for \(plan.cluster) (\(previous)\(plan.version))"]
    parts.append(plan.isEmpty ? "No changes." : "**\(PlanText.summary(plan))**")
    let notes: [String] =
      plan.meaning + plan.leftOut.map { "skipped: \($0)" }
      + plan.leftovers.map { "left over: \($0)" } + plan.warnings.map { "warning: \($0)" }
    if !notes.isEmpty { parts.append(fenced(notes.joined(separator: "\n"), as: "text")) }
    guard !plan.isEmpty else { return parts.joined(separator: "\n\n") + "\n" }
    let ending = ending(plan.losses)
    let longest = longest - (parts + ending).joined().utf8.count
    var body: [PlanLine] = PlanText.body(plan, detail, reasons: reasons)
    if body.text.utf8.count > longest { body = PlanText.body(plan, .brief, reasons: false) }
    let lines: [Substring] = body.compactMap(marked).flatMap {
      $0.split(separator: "\n", omittingEmptySubsequences: false)
    }
    var size = 0
    let shown: [String] = lines.map { String($0) }.prefix { line in
      size += line.utf8.count + 1
      return size <= longest
    }
    let rest = lines.count > shown.count ? ["… and \(lines.count - shown.count) more lines"] : []
    parts += [
      "<details><summary>Changes and steps</summary>",
      fenced((shown + rest).joined(separator: "\n"), as: "diff"), "</details>",
    ]
    return (parts + ending).joined(separator: "\n\n") + "\n"
  }

  private static func ending(_ losses: [Loss]) -> [String] {
    guard !losses.isEmpty else { return [] }
    let rest = losses.count > 100 ? ["… and \(losses.count - 100) more"] : []
    let lines = losses.prefix(100).map { "- \($0)" } + rest
    return ["**\(Loss.heading)**", fenced(lines.joined(separator: "\n"), as: "diff")]
  }

  /// Returns a line with its sign in the first column, where it triggers syntax highlighting.
  ///
  /// The names in a diff are left out: they would look like changes, and the line above has them.
  private static func marked(_ line: PlanLine) -> String? {
    switch line {
    case .diff(.oldName), .diff(.newName): return nil
    default:
      guard let action = line.action, [.create, .remove, .restart].contains(action) else {
        return line.text
      }
      let margin = String(repeating: " ", count: line.indent)
      return action.symbol + margin + line.afterSymbol
    }
  }

  /// Returns `text` as a Markdown code block.
  ///
  /// The fence is longer than any run of backticks inside, so text from hosts and users cannot end
  /// it.
  private static func fenced(_ text: String, as language: String) -> String {
    let longest = text.utf8.split { $0 != UInt8(ascii: "`") }.map(\.count).max() ?? 0
    let fence = String(repeating: "`", count: max(3, longest + 1))
    return "\(fence)\(language)\n\(text)\n\(fence)"
  }
}
