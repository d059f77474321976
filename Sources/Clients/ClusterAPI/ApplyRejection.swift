// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

extension ApplyResult.Rejection {
  /// Creates the rejection for an object that the API server could not even read.
  package init(_ failure: Failure) {
    self.init(status: failure.status ?? 0, message: Self.shortened(failure.why ?? failure.what))
  }

  /// The messages of schema errors, which server-side apply reports as HTTP 500 without a `reason`.
  ///
  /// It reports a lost etcd connection in the same way, so only the message tells them apart.
  private static let schemaErrors = [
    "failed to create typed patch object", "unable to convert unstructured object",
  ]

  /// Parses the response to a request that sent `object`.
  init(_ reply: SecureClient.Reply, to object: JSONValue) {
    let answer = JSONValue.parse(reply.body)
    let message = answer?["message"]?.string ?? reply.text
    let causes = (answer?["details"]?["causes"]?.array ?? []).compactMap { cause in
      cause["field"]?.string.map { (field: $0, text: cause["message"]?.string ?? "") }
    }
    let isUntyped = answer?["reason"] == nil && Self.schemaErrors.contains { message.contains($0) }
    let unknown = message.firstRange(of: "unknown field \"").map {
      String(message[$0.upperBound...].prefix { $0 != "\"" })
    }
    var lines = message.split(separator: "\n").map { $0.drop(while: \.isWhitespace) }
    var field = causes.first?.field ?? unknown
    if !causes.isEmpty {
      // Keep only the first line of each cause; the rest is a diff.
      lines = causes.map { "\($0.field): \($0.text.prefix { $0 != "\n" })"[...] }
    } else if isUntyped, case let errors = lines.compactMap(Self.fromPath), !errors.isEmpty {
      lines = errors.map { $0.dropFirst() }
      field = SchemaPath.field(at: errors[0], in: object)
    }
    self.init(
      status: reply.status,
      message: Self.shortened(lines.map(Self.withoutValues).joined(separator: "; ")),
      field: field,
      breaksSchema: isUntyped || reply.status == 400 && unknown != nil
    )
  }

  /// Returns the part of a line that starts at the field path: `.data.key: expected string`.
  private static func fromPath(_ line: Substring) -> Substring? {
    if line.first == "." { return line }
    return line.firstRange(of: ": .").map { line[line.index(before: $0.upperBound)...] }
  }

  /// Removes the object values that the server quotes, which may be secret and obscure the reason.
  private static func withoutValues(_ line: Substring) -> String {
    var text = String(line)
    for quote in [", error found in #", ", got &"] {
      if let found = text.firstRange(of: quote) { text.removeSubrange(found.lowerBound...) }
    }
    // The quoted value may be JSON, JSON in quotes, or a Go struct prefixed with its type name.
    if let start = text.firstRange(of: "Invalid value: "),
      text[start.upperBound...].prefix(while: { $0 != " " }).contains("{"),
      let end = (text.ranges(of: "}: ") + text.ranges(of: "}\": ")).map(\.upperBound).max(),
      start.upperBound < end
    {
      text.removeSubrange(start.lowerBound..<end)
    }
    return text
  }

  /// Truncates a long message, but keeps its end too, because the reason is often there.
  private static func shortened(_ text: String) -> String {
    TerminalText.escape(text.count <= 400 ? text : "\(text.prefix(250)) … \(text.suffix(150))")
  }
}
