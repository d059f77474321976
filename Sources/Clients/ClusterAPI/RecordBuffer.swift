// SPDX-License-Identifier: Apache-2.0

/// Splits a response that arrives in chunks into records.
struct RecordBuffer {
  /// How a response separates its records.
  enum Framing {
    case lines
    /// JSON objects, with or without newlines between them. Other text ends at a newline.
    case objects
  }

  private enum Position {
    case outsideString, inString, afterBackslash
  }

  private let framing: Framing
  private var position = Position.outsideString
  private var depth = 0
  /// The start of an incomplete record.
  private(set) var rest: [UInt8] = []

  init(_ framing: Framing) {
    self.framing = framing
  }

  /// Returns the records that `chunk` completes, without newlines at their ends.
  mutating func append(_ chunk: [UInt8]) -> [ArraySlice<UInt8>] {
    var start = 0
    var index = rest.count
    let bytes = rest + chunk
    var records: [ArraySlice<UInt8>] = []
    while index < bytes.count {
      let byte = bytes[index]
      index += 1
      if byte == UInt8(ascii: "\n"), depth == 0 {
        if index - 1 > start { records.append(bytes[start..<index - 1]) }
        start = index
      } else if framing == .objects, closesObject(byte) {
        records.append(bytes[start..<index])
        start = index
      }
    }
    rest = Array(bytes[start...])
    return records
  }

  /// Consumes a byte, and returns whether it closes the outermost object.
  private mutating func closesObject(_ byte: UInt8) -> Bool {
    switch position {
    case .afterBackslash: position = .inString
    case .inString:
      if byte == UInt8(ascii: "\"") { position = .outsideString }
      if byte == UInt8(ascii: "\\") { position = .afterBackslash }
    case .outsideString:
      if byte == UInt8(ascii: "{") { depth += 1 }
      guard depth > 0 else { return false }
      if byte == UInt8(ascii: "\"") { position = .inString }
      if byte == UInt8(ascii: "}") { depth -= 1 }
      return depth == 0
    }
    return false
  }
}
