// SPDX-License-Identifier: Apache-2.0

extension JSONValue {
  /// This value as JSON in one line.
  ///
  /// The keys are sorted, so equal values have equal texts. No slash is escaped, because API
  /// servers read applied objects as YAML, which does not support that escape.
  package var encoded: [UInt8] {
    var writer = JSONWriter(layout: .canonical)
    writer.write(self, depth: 0)
    return writer.text
  }

  /// The serialized form that is hashed for records and saved plans.
  ///
  /// It rounds whole numbers above 2^53, as the stored digests do. Otherwise Jobs and hooks would
  /// run again.
  package var recordedForm: [UInt8] {
    var writer: JSONWriter = JSONWriter(layout: .canonical, rounds: true)
    writer.write(self, depth: 0)
    return writer.text
  }

  /// This value as a JSON file, with members in order and two-space indentation.
  package var json: String {
    var writer = JSONWriter(layout: .indented)
    writer.write(self, depth: 0)
    return String(decoding: writer.text, as: UTF8.self) + "\n"
  }

  /// The JSON text of a scalar, which YAML reads as the same value.
  package var scalarText: String { String(decoding: encoded, as: UTF8.self) }
}

private struct JSONWriter {
  enum Layout {
    case canonical
    case indented
  }

  let layout: Layout
  var rounds: Bool = false
  var text: [UInt8] = []

  mutating func write(_ value: JSONValue, depth: Int) {
    switch value {
    case .null: text += "null".utf8
    case .bool(let value): text += (value ? "true" : "false").utf8
    case .number(let value): text += Self.digits(of: value).utf8
    case .largeInteger(let value):
      text += (rounds ? Self.digits(of: Double(value)) : "\(value)").utf8
    case .string(let value): write(value)
    case .array(let items):
      text.append(UInt8(ascii: "["))
      for (index, item) in items.enumerated() {
        if index > 0 { text.append(UInt8(ascii: ",")) }
        breakLine(depth: depth + 1)
        write(item, depth: depth + 1)
      }
      if !items.isEmpty { breakLine(depth: depth) }
      text.append(UInt8(ascii: "]"))
    case .object(let members, _):
      let entries = layout == .canonical ? members.sorted { $0.key < $1.key } : value.entries
      text.append(UInt8(ascii: "{"))
      for (index, entry) in entries.enumerated() {
        if index > 0 { text.append(UInt8(ascii: ",")) }
        breakLine(depth: depth + 1)
        write(entry.key)
        text += (layout == .canonical ? ":" : ": ").utf8
        write(entry.value, depth: depth + 1)
      }
      if !entries.isEmpty { breakLine(depth: depth) }
      text.append(UInt8(ascii: "}"))
    }
  }

  private mutating func breakLine(depth: Int) {
    guard layout == .indented else { return }
    text.append(UInt8(ascii: "\n"))
    text += repeatElement(UInt8(ascii: " "), count: 2 * depth)
  }

  /// Formats a finite number; JSON has no infinity or NaN, and `parse` never returns them.
  private static func digits(of value: Double) -> String {
    if let integer = Int(exactly: value) { return "\(integer)" }
    return value.isFinite ? "\(value)" : "null"
  }

  private mutating func write(_ string: String) {
    text.append(UInt8(ascii: "\""))
    for byte in string.utf8 {
      switch byte {
      case UInt8(ascii: "\""): text += "\\\"".utf8
      case UInt8(ascii: "\\"): text += "\\\\".utf8
      case UInt8(ascii: "\n"): text += "\\n".utf8
      case UInt8(ascii: "\r"): text += "\\r".utf8
      case UInt8(ascii: "\t"): text += "\\t".utf8
      case 0x08: text += "\\b".utf8
      case 0x0C: text += "\\f".utf8
      case 0..<0x20: text += "\\u00\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8
      default: text.append(byte)
      }
    }
    text.append(UInt8(ascii: "\""))
  }
}
