// SPDX-License-Identifier: Apache-2.0

import Values

/// Sets keys in a TOML file that Kubewright generated, with one key or table header per line.
///
/// All other lines are preserved. A second file would not work for containerd: before version 2, an
/// imported table replaces all settings of its plugin.
struct TOMLPatch {
  private var lines: [String]

  init(_ text: String) {
    lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if lines.last == "" { lines.removeLast() }
  }

  var text: String { lines.map { $0 + "\n" }.joined() }

  /// Sets a value; `keys` is the path of the table, followed by the name of the key.
  mutating func set(_ keys: [String], to value: JSONValue) {
    guard let key = keys.last.map(Self.name) else { return }
    let start = start(of: keys.dropLast())
    let end = lines[start...].firstIndex { Self.bare($0).hasPrefix("[") } ?? lines.endIndex
    let indent = start == 0 ? "" : lines[start - 1].prefix { $0 == " " } + "  "
    let line = "\(indent)\(key) = \(Self.text(of: value))  # from the spec"
    if let index = lines[start..<end].firstIndex(where: { Self.bare($0).hasPrefix("\(key) = ") }) {
      lines[index] = line
    } else {
      // Empty lines and comments at the end belong to the next table.
      let last = lines[start..<end].lastIndex { !$0.isEmpty && !Self.bare($0).hasPrefix("#") }
      lines.insert(line, at: last.map { $0 + 1 } ?? start)
    }
  }

  /// Returns the index of the line after the table's header, and adds the header if it is missing.
  private mutating func start(of table: ArraySlice<String>) -> Int {
    guard !table.isEmpty else { return 0 }
    let header = "[\(table.map(Self.name).joined(separator: "."))]"
    if let index = lines.firstIndex(where: { Self.bare($0) == header }) { return index + 1 }
    lines += ["", header]
    return lines.endIndex
  }

  private static func bare(_ line: String) -> Substring { line.drop { $0 == " " } }

  private static func name(_ key: String) -> String {
    let isBare = key.utf8.allSatisfy { $0.isLetter || $0.isDigit || "_-".utf8.contains($0) }
    return isBare && !key.isEmpty ? key : key.jsonQuoted
  }

  private static func text(of value: JSONValue) -> String {
    switch value {
    case .array(let items): "[\(items.map(text(of:)).joined(separator: ", "))]"
    case .object:
      "{\(value.entries.map { "\(name($0.key)) = \(text(of: $0.value))" }.joined(separator: ", "))}"
    // JSON allows an unescaped DEL character (U+007F), and TOML does not.
    case .null, .bool, .number, .largeInteger, .string:
      String(value.json.dropLast()).replacing("\u{7f}", with: "\\u007f")
    }
  }
}
