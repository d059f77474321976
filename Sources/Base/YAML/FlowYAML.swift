// SPDX-License-Identifier: Apache-2.0

package import Values

extension JSONValue {
  /// This value as YAML on one line, as a user would write it into a spec.
  package var flow: String {
    switch self {
    case .null, .bool, .number, .largeInteger: scalarText
    case .string(let text): Self.quoteIfNeeded(text)
    case .array(let items): "[" + items.map(\.flow).joined(separator: ", ") + "]"
    case .object:
      "{"
        + entries.map { "\(Self.quoteIfNeeded($0.key)): \($0.value.flow)" }.joined(separator: ", ")
        + "}"
    }
  }

  private static func quoteIfNeeded(_ text: String) -> String {
    let isSafe =
      text.utf8.first.map { $0.isLetter || $0.isDigit || $0 == UInt8(ascii: "/") } == true
      && text.utf8.allSatisfy { $0.isLetter || $0.isDigit || "/._-+=".utf8.contains($0) }
      && YAMLScalar(text, .plain).kind == .text
      && PlainScalar.value(text) == .string(text)
      && !["y", "n", "yes", "no", "on", "off"].contains(text.lowercased())
    return isSafe ? text : text.jsonQuoted
  }
}
