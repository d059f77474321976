// SPDX-License-Identifier: Apache-2.0

import Values

/// An element of an XML response from EC2 or STS.
struct XMLElement: Sendable, Equatable {
  let name: String
  /// The element's own text, without the text of its children.
  fileprivate(set) var text = ""
  fileprivate(set) var elements: [XMLElement] = []

  /// The first element with this name.
  subscript(_ name: String) -> XMLElement? { elements.first { $0.name == name } }

  /// Returns the `<item>` children of an EC2 list.
  func items(of list: String) -> [XMLElement] {
    self[list]?.elements.filter { $0.name == "item" } ?? []
  }

  /// Returns a required child element.
  /// - Throws: `Failure` (`step`).
  func element(_ name: String) throws -> XMLElement {
    guard let element = self[name] else {
      throw Self.unexpected("<\(self.name)> has no <\(name)>")
    }
    return element
  }

  /// Returns the text of a required child element.
  /// - Throws: `Failure` (`step`).
  func text(of name: String) throws -> String { try element(name).text }

  /// Returns the number in an element, or nil if there is none.
  func number(_ name: String) -> Int? { self[name].flatMap { Int($0.text) } }

  /// Reads a response.
  /// - Throws: `Failure` (`step`) if it is not XML, or if it has constructs that AWS never sends.
  init(reading bytes: [UInt8]) throws {
    var reader = XMLReader(bytes: bytes)
    self = try reader.document()
  }

  fileprivate init(name: String) {
    self.name = name
  }

  static func unexpected(_ why: String) -> Failure {
    Failure(
      .step,
      "the response is not the expected XML",
      why: why,
      remedy: "check whether a proxy or a captive portal answers instead of AWS"
    )
  }
}

/// A reader of the XML that AWS sends: elements, text, and the five entities.
///
/// It rejects DOCTYPE declarations, which can declare entities that expand without limit.
private struct XMLReader {
  let bytes: [UInt8]
  private var position = 0

  init(bytes: [UInt8]) {
    self.bytes = bytes
  }

  /// The maximum nesting depth; AWS's responses have about ten levels.
  private static let deepest = 64

  private static let entities: [String: Character] = [
    "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'",
  ]

  mutating func document() throws -> XMLElement {
    skipSpace()
    if skip("<?") { _ = try upTo("?>") }
    skipSpace()
    guard skip("<") else { throw malformed("there is no element") }
    let root = try element(depth: 1)
    skipSpace()
    guard position == bytes.count else { throw malformed("there is data after the root element") }
    return root
  }

  /// Parses an element after its opening `<` has been consumed.
  private mutating func element(depth: Int) throws -> XMLElement {
    guard depth <= Self.deepest else { throw malformed("elements are nested too deeply") }
    var element = XMLElement(name: try name())
    if try isEmptyAfterAttributes() { return element }
    while true {
      element.text += try text()
      if skip("</") {
        guard try name() == element.name else { throw malformed("<\(element.name)> is not closed") }
        skipSpace()
        guard skip(">") else { throw malformed("<\(element.name)> is not closed") }
        return element
      }
      guard skip("<") else { throw malformed("<\(element.name)> is not closed") }
      element.elements.append(try self.element(depth: depth + 1))
    }
  }

  private mutating func name() throws -> String {
    let start = position
    while position < bytes.count, Self.isPartOfName(bytes[position]) { position += 1 }
    guard position > start else { throw malformed("an element has no name") }
    return String(decoding: bytes[start..<position], as: UTF8.self)
  }

  private static func isPartOfName(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "-"),
      UInt8(ascii: "."), UInt8(ascii: ":"):
      true
    default: false
    }
  }

  /// Skips the rest of a tag, and returns whether the tag is self-closing.
  private mutating func isEmptyAfterAttributes() throws -> Bool {
    while position < bytes.count {
      if skip("/>") { return true }
      if skip(">") { return false }
      let byte = bytes[position]
      position += 1
      switch byte {
      case UInt8(ascii: "\""): _ = try upTo("\"")
      case UInt8(ascii: "'"): _ = try upTo("'")
      default: break
      }
    }
    throw malformed("a tag is not closed")
  }

  private mutating func text() throws -> String {
    var text = ""
    while position < bytes.count, bytes[position] != UInt8(ascii: "<") {
      if skip("&") {
        text.append(try entity())
        continue
      }
      let start = position
      while position < bytes.count, bytes[position] != UInt8(ascii: "<"),
        bytes[position] != UInt8(ascii: "&")
      { position += 1 }
      guard let part = String(validating: bytes[start..<position], as: UTF8.self) else {
        throw malformed("it has text that is not UTF-8")
      }
      text += part
    }
    return text
  }

  private mutating func entity() throws -> Character {
    let name = try upTo(";")
    if let character = Self.entities[name] { return character }
    let code =
      name.hasPrefix("#x") ? UInt32(name.dropFirst(2), radix: 16) : UInt32(name.dropFirst())
    guard name.hasPrefix("#"), let scalar = code.flatMap(Unicode.Scalar.init) else {
      throw malformed("it has the unknown entity &\(TerminalText.escape(String(name.prefix(20))));")
    }
    return Character(scalar)
  }

  // MARK: Bytes

  private mutating func skipSpace() {
    while position < bytes.count, [0x20, 0x0A, 0x0D, 0x09].contains(bytes[position]) {
      position += 1
    }
  }

  /// Skips `word` if it is next.
  private mutating func skip(_ word: String) -> Bool {
    guard bytes[position...].starts(with: word.utf8) else { return false }
    position += word.utf8.count
    return true
  }

  /// Returns the text before `end`, and skips both.
  private mutating func upTo(_ end: String) throws -> String {
    let start = position
    while position < bytes.count {
      let stop = position
      if skip(end) { return String(decoding: bytes[start..<stop], as: UTF8.self) }
      position += 1
    }
    throw malformed("'\(end)' is missing")
  }

  private func malformed(_ why: String) -> Failure {
    XMLElement.unexpected("\(why) (byte \(position))")
  }
}
