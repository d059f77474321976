// SPDX-License-Identifier: Apache-2.0

package import Values

/// A part of a YAML document, with its position.
///
/// Aliases are resolved.
package struct YAMLNode: Sendable {
  package enum Content: Sendable {
    case scalar(YAMLScalar)
    case sequence([YAMLNode])
    case mapping([YAMLEntry])
  }

  package let position: SourcePosition
  package var content: Content
  /// Whether a sequence or a mapping is written in flow style.
  package var isFlow = false

  /// Creates a node; `position` matters only for nodes that were parsed from a file.
  package init(
    position: SourcePosition = SourcePosition(file: "", line: 1, column: 1),
    content: Content
  ) {
    self.position = position
    self.content = content
  }

  /// Returns a string node, quoted if other parsers would read it as another type.
  package static func text(_ text: String) -> Self {
    let isSafe = PlainScalar.value(text) == .string(text) && text != "<<"
    return Self(content: .scalar(YAMLScalar(text, isSafe ? .plain : .doubleQuoted)))
  }

  /// Its kind, for messages: `a list`.
  package var kindName: String {
    switch content {
    case .scalar(let scalar): scalar.kind.rawValue
    case .sequence: "a list"
    case .mapping: "a mapping"
    }
  }

  package var isNull: Bool {
    guard case .scalar(let scalar) = content else { return false }
    return scalar.kind == .null
  }

  /// The text of a scalar.
  package var text: String? {
    guard case .scalar(let scalar) = content else { return nil }
    return scalar.text
  }

  /// The entries of a mapping; empty for other nodes.
  package var entries: [YAMLEntry] {
    guard case .mapping(let entries) = content else { return [] }
    return entries
  }

  /// The items of a list; empty for other nodes.
  package var items: [YAMLNode] {
    guard case .sequence(let items) = content else { return [] }
    return items
  }

  /// Returns this node with each item or value replaced.
  package func mapChildren(_ transform: (YAMLNode) -> YAMLNode) -> YAMLNode {
    var node = self
    switch content {
    case .scalar: break
    case .sequence(let items): node.content = .sequence(items.map(transform))
    case .mapping(var entries):
      for index in entries.indices { entries[index].value = transform(entries[index].value) }
      node.content = .mapping(entries)
    }
    return node
  }

  /// The value of a mapping's key.
  ///
  /// A new key comes last.
  package subscript(_ key: String) -> YAMLNode? {
    get { entries.first { $0.key == key }?.value }
    set {
      var changed = entries
      let index = changed.firstIndex { $0.key == key }
      switch (index, newValue) {
      case (let index?, let value?): changed[index].value = value
      case (let index?, nil): changed.remove(at: index)
      case (nil, let value?): changed.append(YAMLEntry(key, value))
      case (nil, nil): return
      }
      content = .mapping(changed)
    }
  }
}

/// A key with its value.
package struct YAMLEntry: Sendable {
  package let key: String
  package let keyPosition: SourcePosition
  package var value: YAMLNode

  package init(key: String, keyPosition: SourcePosition, value: YAMLNode) {
    self.key = key
    self.keyPosition = keyPosition
    self.value = value
  }

  /// Creates an entry without a source position.
  package init(_ key: String, _ value: YAMLNode) {
    self.init(key: key, keyPosition: value.position, value: value)
  }
}

/// A scalar as written in the file.
package struct YAMLScalar: Sendable {
  /// Its type in the core schema of YAML 1.2.
  package enum Kind: String, Sendable {
    case null = "nothing"
    case bool = "true or false"
    case number = "a number"
    case text
  }

  package enum Style: Sendable {
    case plain
    case singleQuoted
    case doubleQuoted
    /// After `|`: line breaks are kept.
    case literal
    /// After `>`: line breaks become spaces.
    case folded
  }

  package let text: String
  package let style: Style
  /// Its tag, such as `tag:yaml.org,2002:str` for `!!str`.
  package let tag: String?

  package init(_ text: String, _ style: Style, tag: String? = nil) {
    self.text = text
    self.style = style
    self.tag = tag
  }

  /// Whether the scalar has neither quotes nor a tag, so that YAML derives the type from the text.
  package var isPlain: Bool { style == .plain && tag == nil }

  /// Whether the scalar is tagged as a string.
  package var isTaggedAsText: Bool { tag == "!" || tag == "tag:yaml.org,2002:str" }

  /// YAML 1.2.2, section 10.3.2.
  package var kind: Kind {
    guard isPlain else { return .text }
    switch text {
    case "", "~", "null", "Null", "NULL": return .null
    case "true", "True", "TRUE", "false", "False", "FALSE": return .bool
    default: return isNumber ? .number : .text
    }
  }

  private var isNumber: Bool {
    var rest = Substring(text)
    if rest.hasPrefix("0x") {
      return rest.count > 2 && rest.dropFirst(2).utf8.allSatisfy(\.isHexDigit)
    }
    if rest.hasPrefix("0o") {
      return rest.count > 2 && rest.dropFirst(2).utf8.allSatisfy { (48...55).contains($0) }
    }
    if [".nan", ".NaN", ".NAN"].contains(text) { return true }
    if let sign = rest.first, "+-".contains(sign) { rest = rest.dropFirst() }
    if [".inf", ".Inf", ".INF"].contains(rest) { return true }
    let digits = rest.utf8.contains(where: \.isDigit)
    return digits && rest.utf8.first.map { $0.isDigit || $0 == UInt8(ascii: ".") } == true
      && rest.utf8.allSatisfy { $0.isDigit || ".eE+-".utf8.contains($0) } && Double(rest) != nil
  }
}
