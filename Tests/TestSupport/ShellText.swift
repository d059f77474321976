// SPDX-License-Identifier: Apache-2.0

/// Finds mistakes in a host script without running a shell.
package enum ShellText {
  /// What shellcheck says of it, and what it would be to bash 4.2, which CentOS 7 and EOS have.
  package static func complaints(about script: String) async throws -> [String] {
    let result = try await Command.run(["shellcheck", "-s", "sh", "-"], input: script)
    return (result.exitCode == 0 ? [] : [result.output]) + unreadableByOldBash(script)
  }

  /// The lines with a `case` that bash 4.2 does not read.
  ///
  /// Inside `$(…)` it looks for the closing parenthesis by itself, and takes a `case` for one only where
  /// no `do`, `then`, `else` or `{` comes right before it; otherwise the first pattern's `)` ends the
  /// substitution, unless the pattern begins with `(`. Found with bash 4.2.45.
  package static func unreadableByOldBash(_ script: String) -> [String] {
    let caseStart = #/\bcase .* in(?: |$)/#.wordBoundaryKind(.simple)
    var found: [String] = []
    var substitutions: [Int] = []
    var last = ""
    var pending: String?
    for (index, line) in script.split(separator: "\n", omittingEmptySubsequences: false)
      .enumerated()
    {
      let text = trimmed(line)
      guard !text.isEmpty, !text.hasPrefix("#") else { continue }
      let indent = line.prefix { $0 == " " }.count
      if let start = pending {
        if !text.hasPrefix("(") { found.append(start) }
        pending = nil
      }
      while let open = substitutions.last, indent <= open { substitutions.removeLast() }
      let opens = openSubstitution(in: text)
      if let range = text.firstRange(of: caseStart),
        !substitutions.isEmpty || opens.map({ $0 < range.lowerBound }) == true
      {
        let before = trimmed(text[..<range.lowerBound])
        let word = (before.isEmpty ? last : before).split(separator: " ").last ?? ""
        if ["do", "then", "else", "{"].contains(word) {
          let name = "line \(index + 1): \(text)"
          let pattern = trimmed(text[range.upperBound...])
          if pattern.isEmpty {
            pending = name
          } else if !pattern.hasPrefix("(") {
            found.append(name)
          }
        }
      }
      if opens != nil { substitutions.append(indent) }
      last = text
    }
    return found
  }

  private static func trimmed(_ text: Substring) -> String {
    var rest = text.drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    return String(rest)
  }

  /// Where a `$(` begins that its line does not end.
  private static func openSubstitution(in text: String) -> String.Index? {
    var open: [String.Index?] = []
    var index = text.startIndex
    while index < text.endIndex {
      if text[index...].hasPrefix("$(") {
        open.append(index)
        index = text.index(after: index)
      } else if text[index] == "(" {
        open.append(nil)
      } else if text[index] == ")", !open.isEmpty {
        open.removeLast()
      }
      index = text.index(after: index)
    }
    return open.compactMap(\.self).first
  }
}
