// SPDX-License-Identifier: Apache-2.0

/// A place in an input file; line and column count from 1.
package struct SourcePosition: Sendable, Hashable, Comparable, CustomStringConvertible {
  package let file: String
  package let line: Int
  package let column: Int

  package init(file: String, line: Int, column: Int) {
    self.file = file
    self.line = line
    self.column = column
  }

  package var description: String { "\(file):\(line):\(column)" }

  package static func < (left: Self, right: Self) -> Bool {
    (left.file, left.line, left.column) < (right.file, right.line, right.column)
  }
}

/// A message about an input file: `file:line:column: error: key.path: message`.
package struct Diagnostic: Sendable, Hashable, CustomStringConvertible {
  package enum Severity: String, Sendable, Codable {
    case error
    case warning
    case note
  }

  package var severity: Severity
  package var position: SourcePosition
  /// The affected key: `spec.hosts[2].ssh.port`; empty for the whole file.
  package var keyPath: String
  package var message: String
  /// The allowed values.
  package var allowed: [String]
  /// The closest valid spelling.
  package var suggestion: String?
  /// Whether the diagnostic reports input that was omitted from the result.
  package var isOmission: Bool = false

  package init(
    _ severity: Severity,
    at position: SourcePosition,
    keyPath: String = "",
    _ message: String,
    allowed: [String] = [],
    suggestion: String? = nil
  ) {
    self.severity = severity
    self.position = position
    self.keyPath = keyPath
    self.message = message
    self.allowed = allowed
    self.suggestion = suggestion
  }

  /// This diagnostic for a decrypted file: the same position, but no message that could quote a
  /// secret.
  package var withoutContent: Diagnostic {
    let message = "the decrypted text is not valid here; the reason is hidden, as it may quote it"
    return Diagnostic(severity, at: position, keyPath: keyPath, message)
  }

  package var description: String { "\(position): \(severity.rawValue): \(explanation)" }

  /// The description without position and severity.
  package var explanation: String {
    var text = keyPath.isEmpty ? message : "\(keyPath): \(message)"
    if !allowed.isEmpty { text += " (allowed: \(allowed.joined(separator: ", ")))" }
    if let suggestion { text += "; did you mean '\(suggestion)'?" }
    return text
  }
}
