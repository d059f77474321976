// SPDX-License-Identifier: Apache-2.0

import Planner

/// Word-wraps text.
///
/// Text is not wrapped if the width is unknown (`columns` is nil). Messages and plans also get the
/// `SpecHint`, except in the logs and diffs that they quote.
enum LineWrapper {
  /// The commands that appear in remedies without backticks.
  private static let binaries: Set<String> = [
    "kubewright", "kubectl", "journalctl", "systemctl", "ssh-keygen", "ssh-keyscan", "aws", "sudo",
    "chmod",
  ]

  /// Wraps a message, except for the commands and files in it, which users copy.
  ///
  /// Commands and files are indented by four, below a remedy or below an indented line that ends
  /// with a colon. The reasons right below an error or a finding have the same indent, and are
  /// wrapped.
  static func message(_ text: String, columns: Int?) -> String {
    var isReason: Bool = false
    return lines(of: text).map { (line: String) -> String in
      let depth: Int = indent(of: line)
      let breaks: Bool = depth < 4 || isReason
      let shown: String = depth >= 4 && isReason ? line : SpecHint.completing(line)
      isReason = depth == 0 ? !line.isEmpty : depth >= 4 && isReason && !line.hasSuffix(":")
      return breaks ? hanging(shown, columns: columns) : shown
    }.joined(separator: "\n")
  }

  /// Wraps a line of a plan; the result has an element for each line of the original text.
  static func plan(_ line: PlanLine, columns: Int?) -> [String] {
    func completed(_ text: String) -> [String] { lines(of: text).map(SpecHint.completing) }
    switch line {
    case .verbatim, .diff: return lines(of: line.text)
    default:
      let usual: [String] = completed(line.text)
      guard let columns, usual.contains(where: { $0.count > columns }) else { return usual }
      return completed(line.text(breakingStepsAt: .max)).map { hanging($0, columns: columns) }
    }
  }

  /// Returns the text of a plan, wrapped to `columns`.
  static func plan(_ lines: [PlanLine], columns: Int?) -> String {
    lines.flatMap { plan($0, columns: columns) }.map { $0 + "\n" }.joined()
  }

  /// Wraps one line, and indents continuation lines by `indent`, or else by two more than the
  /// first.
  ///
  /// A word or command is never split, even if it is too long, so that it can be copied.
  static func hanging(_ line: String, columns: Int?, indent: Int? = nil) -> String {
    guard let columns, line.count > columns else { return line }
    let margin: String = String(repeating: " ", count: indent ?? Self.indent(of: line) + 2)
    var done: [String] = []
    var current: String = ""
    for word in joiningCommands(words(of: line)) {
      let bare: String = String(word.drop { $0 == " " })
      if current.count + word.count <= columns || current.count <= margin.count || bare.isEmpty {
        current += word
      } else {
        done.append(current)
        current = margin + bare
      }
    }
    return (done + [current]).joined(separator: "\n")
  }

  static func lines(of text: String) -> [String] {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { String($0) }
  }

  static func indent(of line: String) -> Int { line.prefix { $0 == " " }.count }

  /// Joins the words of a command in parentheses or at the end of a line, so that it is not
  /// wrapped.
  ///
  /// A user who copied only part of a command could run something unintended.
  private static func joiningCommands(_ words: [String]) -> [String] {
    var parts: [String] = []
    var rest: ArraySlice<String> = words[...]
    while var part = rest.popFirst() {
      let isEnclosed: Bool = part.hasPrefix(" (")
      let before: String = parts.last ?? ":"
      let isAnnounced: Bool = before.hasSuffix(":") || [" run", " with"].contains(before)
      let name: String = String(part.drop { $0 == " " || $0 == "(" })
      if isEnclosed || isAnnounced, before != "Usage:", binaries.contains(name) {
        while !(isEnclosed && part.contains(")")), let next = rest.popFirst() { part += next }
      }
      parts.append(part)
    }
    return parts
  }

  /// Splits a line into unbreakable parts, each with its leading spaces.
  private static func words(of line: String) -> [String] {
    var words: [String] = []
    var word: String = ""
    var backticks: Int = line.count { $0 == "`" }
    var isQuoted: Bool = false
    for character in line {
      if character == "`" {
        backticks -= 1
        isQuoted = !isQuoted && backticks > 0
      } else if character == " ", !isQuoted, let last = word.last, last != " " {
        words.append(word)
        word = ""
      }
      word.append(character)
    }
    return words + [word]
  }
}
