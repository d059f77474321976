// SPDX-License-Identifier: Apache-2.0

package import Resources

/// A line of a plan, whose case decides how it is wrapped, colored and marked in Markdown.
///
/// The text may come from a user or a host, and may have line breaks.
package enum PlanLine: Sendable, Equatable {
  case blank
  /// A title or a conclusion, at the left margin.
  case heading(String)
  case warning(String)
  case prose(String, indent: Int = 2)
  /// Something that is added, changed or removed, after the symbol of the action.
  case change(Change.Action, String, indent: Int = 4)
  /// Consecutive steps on the same hosts.
  case steps([String], hosts: [String])
  /// Text that is never wrapped or completed.
  case verbatim(String, indent: Int)
  case diff(DiffLine)

  /// The number of spaces before the content.
  package var indent: Int {
    switch self {
    case .blank, .heading, .warning: 0
    case .prose(_, let indent), .change(_, _, let indent), .verbatim(_, let indent): indent
    case .steps: 4
    case .diff: 8
    }
  }

  /// The action whose symbol starts the content.
  package var action: Change.Action? {
    switch self {
    case .change(let action, _, _): action
    case .diff(.added), .diff(.newName): .create
    case .diff(.removed), .diff(.oldName): .remove
    default: nil
    }
  }

  /// The text after the symbol of `action`.
  package var afterSymbol: String { String(text.unicodeScalars.dropFirst(indent + 1)) }

  package var text: String { text(breakingStepsAt: 100) }

  package func text(breakingStepsAt width: Int) -> String {
    let margin = String(repeating: " ", count: indent)
    switch self {
    case .blank: return ""
    case .heading(let text), .prose(let text, _), .verbatim(let text, _): return margin + text
    case .warning(let text): return "warning: \(text)"
    case .change(let action, let text, _): return "\(margin)\(action.symbol) \(text)"
    case .diff(let line): return margin + line.text
    case .steps(let steps, let hosts):
      let start: String = hosts.isEmpty ? margin : "\(margin)\(HostLines.names(hosts)): "
      return Self.rows(of: steps, first: width - start.count, others: width - 6)
        .enumerated().map { ($0 == 0 ? start : "      ") + $1 }.joined(separator: "\n")
    }
  }

  /// Returns a list with commas, in rows that are as wide as `first` and `others` allow.
  static func rows(of items: [String], first: Int, others: Int) -> [String] {
    var rows: [String] = Array(items.prefix(1))
    for item in items.dropFirst() {
      let last: String = rows.removeLast()
      let fits: Bool = last.count + item.count + 3 <= (rows.isEmpty ? first : others)
      rows += fits ? ["\(last), \(item)"] : ["\(last),", item]
    }
    return rows
  }
}

extension [PlanLine] {
  /// Joins the sections that are not empty, with a blank line between them.
  package init(sections: [[PlanLine]]) {
    self.init(sections.filter { !$0.isEmpty }.joined(separator: [.blank]))
  }

  /// Returns a heading with indented sentences below it.
  package static func section(_ heading: String, _ sentences: [String]) -> [PlanLine] {
    [.heading(heading)] + sentences.map { PlanLine.prose($0) }
  }

  /// The plain text, with a line break after each line.
  package var text: String { map { $0.text + "\n" }.joined() }
}
