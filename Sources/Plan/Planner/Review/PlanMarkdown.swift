// SPDX-License-Identifier: Apache-2.0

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
    var changes = plan
    changes.skipped = []
    changes.skippedObjects = []
    changes.warnings = []
    changes.losses = []
    changes.meaning = []
    changes.leftovers = []
    let ending = ending(plan.losses)
    let longest = longest - (parts + ending).joined().utf8.count
    var text = PlanText.render(changes, detail, reasons: reasons)
    if text.utf8.count > longest { text = PlanText.render(changes, .brief) }
    let all: [Substring] = text.split(separator: "\n", omittingEmptySubsequences: false)
    let lines: [Substring] = withoutDiffHeaders(Array(all.dropFirst(2).dropLast()))
    var size = 0
    let shown = lines.map(marked).prefix { line in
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

  /// Removes `--- NAME` and `+++ NAME`, which would look like changes; the line above has the name.
  private static func withoutDiffHeaders(_ lines: [Substring]) -> [Substring] {
    func starts(_ index: Int, with text: String) -> Bool {
      lines.indices.contains(index) && lines[index].hasPrefix("        " + text)
    }
    // An empty new file has no hunk.
    func isHeader(_ index: Int) -> Bool {
      starts(index, with: "--- ") && starts(index + 1, with: "+++ ")
        && (starts(index + 2, with: "@@ ") || starts(index, with: "--- /dev/null"))
    }
    return lines.indices.filter { !isHeader($0) && !isHeader($0 - 1) }.map { lines[$0] }
  }

  /// Moves a leading diff sign to the first column, where it triggers syntax highlighting.
  private static func marked(_ line: Substring) -> String {
    let indent = line.prefix { $0 == " " }
    let rest = line.dropFirst(indent.count)
    // Diff signs are indented by at most 8 columns. A dash further right starts a YAML list item.
    guard indent.count <= 8, let sign = rest.first, "+-!".contains(sign) else {
      return String(line)
    }
    return "\(sign)\(indent)\(rest.dropFirst())"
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
