// SPDX-License-Identifier: Apache-2.0

import Values

/// A TOML document that keeps the order of its tables and keys, with a comment above each key.
///
/// Library encoders sort keys and cannot write comments, but people read these files. Tests check
/// the result with a parser.
struct TOMLText {
  enum Value {
    case text(String)
    case number(Int)
    case flag(Bool)
    case texts([String])
  }

  struct Entry {
    let key: String
    let value: Value
    /// The reason for the key, as a sentence.
    let reason: String
  }

  /// The dotted name of each table, empty for keys above all tables, and its keys.
  private var tables: [(name: String, entries: [Entry])] = []

  /// Adds a table, even if it remains empty.
  mutating func open(_ table: String) {
    if !tables.contains(where: { $0.name == table }) { tables.append((table, [])) }
  }

  /// Sets a key; tables come in the order in which they are first named.
  mutating func set(_ key: String, in table: String, to value: Value, reason: String) {
    let entry = Entry(key: key, value: value, reason: reason)
    guard let index = tables.firstIndex(where: { $0.name == table }) else {
      tables.append((table, [entry]))
      return
    }
    tables[index].entries.append(entry)
  }

  var text: String {
    "# Written by kubewright.\n"
      + tables.map { table in
        (table.name.isEmpty ? "" : "\n[\(table.name)]\n")
          + table.entries.map {
            (($0.reason.isEmpty ? "" : "# \($0.reason)\n")
              + "\($0.key) = \(Self.text(of: $0.value))\n")
          }.joined()
      }.joined()
  }

  private static func text(of value: Value) -> String {
    switch value {
    case .text(let text): text.jsonQuoted
    case .number(let number): String(number)
    case .flag(let flag): String(flag)
    case .texts(let texts): "[" + texts.map(\.jsonQuoted).joined(separator: ", ") + "]"
    }
  }
}
