// SPDX-License-Identifier: Apache-2.0

package import Values

/// Why a text cannot be read as YAML.
///
/// Parsing stops at the first error.
package struct YAMLError: Error {
  package let diagnostic: Diagnostic

  package init(at position: SourcePosition, _ message: String) {
    diagnostic = Diagnostic(.error, at: position, message)
  }

  /// The construct that the parser was reading when it failed.
  struct Context {
    /// `while parsing a flow sequence`.
    let text: String
    let position: SourcePosition
  }

  init(exceeding limit: Limit, at position: SourcePosition) {
    let message =
      switch limit {
      case .nesting: "is nested more than \(limit.text) deep"
      case .aliasedValues, .aliasedBytes: "the aliases up to here expand to more than \(limit.text)"
      default: "the file has more than \(limit.text)"
      }
    self.init(at: position, message + " (docs/limits.md)")
  }

  /// Turns a parser error into a message that helps the user fix the file.
  init(_ problem: String, at position: SourcePosition, in text: YAMLText, context: Context?) {
    // libyaml looks ahead, and can hit its own limit first.
    if problem.hasPrefix("Maximum nesting level") {
      self.init(exceeding: .nesting, at: position)
      return
    }
    // The parser reports a space lookalike either on its own line or on the next.
    for number in max(1, position.line - 1)...position.line {
      let start = SourcePosition(file: position.file, line: number, column: 1)
      let code = text.line(number).prefix { !"#'\"\r".unicodeScalars.contains($0) }
      if let fault = StrayCharacter.misplaced(in: Array(code), at: start) {
        self = fault
        return
      }
    }
    let line = text.line(position.line)
    let character = line.dropFirst(position.column - 1).first
    let beginsLine = line.prefix(position.column - 1).allSatisfy { $0 == " " || $0 == "-" }
    // For an unterminated construct, its start is a more useful position than the end of the file.
    let isUnended = problem.contains("end of stream")
    let place = isUnended ? context?.position ?? position : position
    switch (problem, character) {
    case ("found character that cannot start any token", "\t"),
      ("found a tab character that violates indentation", _):
      self.init(at: place, "the indentation contains a tab: YAML allows only spaces")
    case ("found character that cannot start any token", "`")
    where line.starts(with: "```".unicodeScalars):
      self.init(at: place, "'```' is Markdown, not YAML: remove the line")
    case ("found character that cannot start any token", let found?):
      self.init(
        at: place,
        "a value cannot begin with \(Excerpt.quoted(String(found))): put it in quotes"
      )
    case ("did not find expected alphabetic or numeric character", _)
    where context?.text == "while scanning an alias":
      self.init(at: place, "a value that begins with '*' needs quotes")
    case ("did not find expected '-' indicator", _),
      ("did not find expected key", _)
    where context?.text.contains("block") == true:
      guard beginsLine, character != "}", character != "]" else {
        self.init(at: place, "does not belong to this value: check the quotes and brackets before")
        return
      }
      let start = context?.position.line ?? position.line
      self.init(
        at: place,
        "the indentation is wrong: align this line with the others of its list or mapping, which "
          + "begins at line \(start)"
      )
    case ("could not find expected ':'", _) where context?.text == "while scanning a simple key":
      self.init(
        at: context?.position ?? place,
        "a key needs a colon and a space before its value: 'nodeIP: 192.0.2.11'"
      )
    default:
      var text = "is not YAML: \(problem)"
      if let context {
        text += ", \(context.text) that begins "
        text += isUnended ? "here" : "at line \(context.position.line)"
      }
      if problem == "mapping values are not allowed in this context" {
        text += " (a value with ': ' in it needs quotes; or the indentation is off)"
      }
      self.init(at: place, text)
    }
  }
}
