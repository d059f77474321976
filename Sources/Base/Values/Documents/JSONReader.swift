// SPDX-License-Identifier: Apache-2.0

extension JSONValue {
  /// Parses JSON; returns nil if it is invalid, or nested more than 256 levels deep.
  package static func parse(_ bytes: [UInt8]) -> JSONValue? {
    parse(bytes, without: [])
  }

  /// Like `parse`, but skips the arrays at the key path `keys`, which also descends into arrays.
  ///
  /// It only counts their brackets, which is much faster than reading them.
  package static func parse(_ bytes: [UInt8], without keys: [String]) -> JSONValue? {
    var reader = JSONReader(bytes, unwanted: keys)
    return reader.whole()
  }

  /// Returns the offset of the first syntax error; nil if the bytes are valid JSON.
  package static func offsetOfFault(in bytes: [UInt8]) -> Int? {
    var reader: JSONReader = JSONReader(bytes, unwanted: [])
    guard reader.whole() == nil else { return nil }
    let end: Int = min(reader.position, bytes.count)
    // A trailing comma is detected only at the next bracket.
    guard end < bytes.count, "]}".utf8.contains(bytes[end]),
      let last = bytes[..<end].lastIndex(where: { $0 > 0x20 }), bytes[last] == UInt8(ascii: ",")
    else { return end }
    return last
  }
}

/// A reader of JSON (RFC 8259).
///
/// API list responses from a large cluster are many megabytes. Foundation's decoder takes ten times
/// as long on them, because it has to guess the type of each value.
private struct JSONReader {
  private let bytes: [UInt8]
  private(set) var position = 0
  private let unwanted: [String]

  init(_ bytes: [UInt8], unwanted: [String]) {
    self.bytes = bytes
    self.unwanted = unwanted
  }

  private static let deepest = 256

  mutating func whole() -> JSONValue? {
    guard let value = value(depth: 0, step: unwanted.isEmpty ? nil : 0) else { return nil }
    skipSpace()
    return position == bytes.count ? value : nil
  }

  /// The next byte; zero at the end of the input, which is never a valid JSON byte.
  private var next: UInt8 { position < bytes.count ? bytes[position] : 0 }

  private mutating func skipSpace() {
    while next == 0x20 || next == 0x0A || next == 0x0D || next == 0x09 { position += 1 }
  }

  /// Skips `byte` and the space before it, if it is next.
  private mutating func skip(_ byte: UInt8) -> Bool {
    skipSpace()
    guard next == byte else { return false }
    position += 1
    return true
  }

  /// `step` is the index of the next key in `unwanted`, or nil outside that path.
  private mutating func value(depth: Int, step: Int?) -> JSONValue? {
    guard depth <= Self.deepest else { return nil }
    skipSpace()
    switch next {
    case UInt8(ascii: "{"): return object(depth: depth, step: step)
    case UInt8(ascii: "["): return array(depth: depth, step: step)
    case UInt8(ascii: "\""): return string().map(JSONValue.string)
    case UInt8(ascii: "t"): return word("true", .bool(true))
    case UInt8(ascii: "f"): return word("false", .bool(false))
    case UInt8(ascii: "n"): return word("null", .null)
    default: return number()
    }
  }

  private mutating func word(_ word: StaticString, _ value: JSONValue) -> JSONValue? {
    let end = position + word.utf8CodeUnitCount
    guard end <= bytes.count, bytes[position..<end].elementsEqual("\(word)".utf8) else {
      return nil
    }
    position = end
    return value
  }

  private mutating func object(depth: Int, step: Int?) -> JSONValue? {
    position += 1
    var members: [String: JSONValue] = [:]
    if skip(UInt8(ascii: "}")) { return .object(members) }
    repeat {
      skipSpace()
      guard next == UInt8(ascii: "\""), let key = string(), skip(UInt8(ascii: ":")) else {
        return nil
      }
      var inner: Int?
      if let step, unwanted[step] == key {
        if step + 1 < unwanted.count {
          inner = step + 1
        } else if skip(UInt8(ascii: "[")) {
          guard skipArray() else { return nil }
          continue
        }
      }
      guard let value = value(depth: depth + 1, step: inner) else { return nil }
      members[key] = value
    } while skip(UInt8(ascii: ","))
    return skip(UInt8(ascii: "}")) ? .object(members) : nil
  }

  private mutating func array(depth: Int, step: Int?) -> JSONValue? {
    position += 1
    var items: [JSONValue] = []
    if skip(UInt8(ascii: "]")) { return .array(items) }
    repeat {
      guard let value = value(depth: depth + 1, step: step) else { return nil }
      items.append(value)
    } while skip(UInt8(ascii: ","))
    return skip(UInt8(ascii: "]")) ? .array(items) : nil
  }

  /// Skips the rest of an array; returns false if it is unterminated.
  private mutating func skipArray() -> Bool {
    let quote: UInt8 = UInt8(ascii: "\"")
    let escape: UInt8 = UInt8(ascii: "\\")
    let opening: UInt8 = UInt8(ascii: "[")
    let closing: UInt8 = UInt8(ascii: "]")
    let end: Int = bytes.count
    var open: Int = 1
    var isInString: Bool = false
    while open > 0, position < end {
      let byte: UInt8 = bytes[position]
      position += 1
      if byte == quote {
        isInString = !isInString
      } else if isInString {
        if byte == escape { position += 1 }
      } else if byte == opening {
        open += 1
      } else if byte == closing {
        open -= 1
      }
    }
    return open == 0
  }

  // MARK: Numbers

  private mutating func number() -> JSONValue? {
    let start = position
    if next == UInt8(ascii: "-") { position += 1 }
    let first = next
    let whole = digits()
    guard whole == 1 || whole > 1 && first != UInt8(ascii: "0") else { return nil }
    if next == UInt8(ascii: ".") {
      position += 1
      guard digits() > 0 else { return nil }
    }
    if next | 0x20 == UInt8(ascii: "e") {
      position += 1
      if next == UInt8(ascii: "+") || next == UInt8(ascii: "-") { position += 1 }
      guard digits() > 0 else { return nil }
    }
    let text: String = String(decoding: bytes[start..<position], as: UTF8.self)
    // 2^53 has 16 digits.
    if whole > 15, let integer = Int(text) { return .integer(integer) }
    guard let number = Double(text), number.isFinite else { return nil }
    return .number(number)
  }

  /// Skips digits, and returns how many there were.
  private mutating func digits() -> Int {
    let start = position
    while next >= UInt8(ascii: "0"), next <= UInt8(ascii: "9") { position += 1 }
    return position - start
  }

  // MARK: Strings

  private mutating func string() -> String? {
    position += 1
    let start = position
    while position < bytes.count {
      switch bytes[position] {
      case UInt8(ascii: "\""):
        position += 1
        return String(validating: bytes[start..<position - 1], as: UTF8.self)
      case UInt8(ascii: "\\"): return escapedString(from: start)
      case 0..<0x20: return nil
      default: position += 1
      }
    }
    return nil
  }

  /// Reads a string that began at `start` and whose first escape is next.
  private mutating func escapedString(from start: Int) -> String? {
    var text = Array(bytes[start..<position])
    while position < bytes.count {
      let byte = bytes[position]
      position += 1
      switch byte {
      case UInt8(ascii: "\""): return String(validating: text, as: UTF8.self)
      case UInt8(ascii: "\\"):
        guard let character = escape() else { return nil }
        text += String(character).utf8
      case 0..<0x20: return nil
      default: text.append(byte)
      }
    }
    return nil
  }

  /// Reads the escape sequence after a backslash.
  private mutating func escape() -> Unicode.Scalar? {
    let kind = next
    position += 1
    switch kind {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return Unicode.Scalar(kind)
    case UInt8(ascii: "b"): return "\u{8}"
    case UInt8(ascii: "f"): return "\u{C}"
    case UInt8(ascii: "n"): return "\n"
    case UInt8(ascii: "r"): return "\r"
    case UInt8(ascii: "t"): return "\t"
    case UInt8(ascii: "u"):
      guard let unit = codeUnit() else { return nil }
      guard UTF16.isLeadSurrogate(unit) else { return Unicode.Scalar(unit) }
      guard next == UInt8(ascii: "\\") else { return nil }
      position += 1
      guard next == UInt8(ascii: "u") else { return nil }
      position += 1
      guard let second = codeUnit(), UTF16.isTrailSurrogate(second) else { return nil }
      return Unicode.Scalar(0x10000 + (UInt32(unit & 0x3FF) << 10 | UInt32(second & 0x3FF)))
    default: return nil
    }
  }

  /// Reads four hexadecimal digits.
  private mutating func codeUnit() -> UInt16? {
    guard position + 4 <= bytes.count else { return nil }
    var unit: UInt16 = 0
    for byte in bytes[position..<position + 4] {
      guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else { return nil }
      unit = unit << 4 | UInt16(digit)
    }
    position += 4
    return unit
  }
}
