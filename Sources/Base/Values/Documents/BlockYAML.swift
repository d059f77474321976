// SPDX-License-Identifier: Apache-2.0

extension JSONValue {
  /// This value as a YAML file for a host.
  ///
  /// A changed file restarts its service, so these bytes must not depend on a library's version.
  /// Text that YAML could read as another type is quoted.
  package var yaml: String { lines.joined(separator: "\n") + "\n" }

  private var lines: [String] {
    switch self {
    case .object where isNested: entries.flatMap(Self.lines(of:))
    case .array(let items) where isNested: items.flatMap(Self.lines(ofItem:))
    case .string(let text): [Self.plainOrQuoted(text)]
    default: [scalarText]
    }
  }

  private var isNested: Bool { !object.isEmpty || !array.isEmpty }

  private static func lines(of entry: Entry) -> [String] {
    let key = plainOrQuoted(entry.key)
    let lines = entry.value.lines
    return entry.value.isNested
      ? ["\(key):"] + lines.map { "  " + $0 } : lines.map { "\(key): \($0)" }
  }

  private static func lines(ofItem item: JSONValue) -> [String] {
    item.lines.enumerated().map { ($0.offset == 0 ? "- " : "  ") + $0.element }
  }

  /// Words that YAML 1.1 or 1.2 reads as booleans or null.
  private static let reserved: Set<String> = [
    "true", "false", "yes", "no", "on", "off", "null", "y", "n",
  ]

  private static func plainOrQuoted(_ text: String) -> String {
    let isPlain =
      text.utf8.first.map { $0.isLetter || $0 == UInt8(ascii: "/") } ?? false
      && text.utf8.allSatisfy { $0.isLetter || $0.isDigit || "._/-".utf8.contains($0) }
      && !reserved.contains(text.lowercased())
    return isPlain ? text : text.jsonQuoted
  }
}
