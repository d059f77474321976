// SPDX-License-Identifier: Apache-2.0

package import Values
package import YAML

/// Reads and writes values of one type, and describes what the file may contain for them.
package struct Codec<Value: Sendable>: Sendable {
  let shape: Shape
  /// Decodes a node; returns nil after recording an error.
  package let read: @Sendable (YAMLNode, SpecPath, inout DecodingContext) -> Value?
  let write: @Sendable (Value) -> JSONValue

  /// This codec, for a string that can be a path on the operator's machine.
  var asLocalPath: Self {
    guard case .text(var format) = shape else { return self }
    format.isLocalPath = true
    return Self(shape: .text(format), read: read, write: write)
  }

  /// Returns a codec with the same syntax for another type.
  func converted<Other: Sendable>(
    to: @escaping @Sendable (Value) -> Other,
    from: @escaping @Sendable (Other) -> Value
  ) -> Codec<Other> {
    Codec<Other>(
      shape: shape,
      read: { node, path, context in read(node, path, &context).map(to) },
      write: { write(from($0)) }
    )
  }
}

/// Why a text is not valid for its key.
package struct ParseError: Error {
  package let message: String
  let allowed: [String]
  let suggestion: String?

  init(_ message: String, allowed: [String] = [], suggestion: String? = nil) {
    self.message = message
    self.allowed = allowed
    self.suggestion = suggestion
  }
}

extension Codec where Value: CustomStringConvertible {
  /// A string that `parse` accepts; a nil result only means that the string has the wrong format.
  ///
  /// `pattern` is for editors: the decoder checks more than a regular expression can.
  package static func text(
    _ noun: String,
    example: String,
    pattern: String,
    maximumLength: Int = 253,
    mayBeNumber: Bool = false,
    parse: @escaping @Sendable (String) throws(ParseError) -> Value?,
    write: @escaping @Sendable (Value) -> String = \.description
  ) -> Self {
    let format = TextFormat(
      noun: noun,
      example: example,
      pattern: pattern,
      maximumLength: maximumLength,
      mayBeNumber: mayBeNumber
    )
    return Self(
      shape: .text(format),
      read: { node, path, context in
        guard let scalar = context.scalar(node, path, expected: noun, example: example) else {
          return nil
        }
        do throws(ParseError) {
          guard scalar.text.utf8.count <= maximumLength else {
            throw ParseError("is longer than \(maximumLength) characters")
          }
          guard let value = try parse(scalar.text) else {
            throw ParseError("\(Excerpt.quoted(scalar.text)) is not \(noun), such as \(example)")
          }
          guard scalar.kind == .text || mayBeNumber else {
            throw ParseError(
              "must be text, and YAML parses \(scalar.text) as \(scalar.kind.rawValue): "
                + "write \"\(scalar.text)\""
            )
          }
          return value
        } catch {
          context.reject(
            path,
            at: node.position,
            error.message,
            allowed: error.allowed,
            suggestion: error.suggestion
          )
          return nil
        }
      },
      write: { .string(write($0)) }
    )
  }
}

extension Codec where Value == String {
  /// A string that `pattern` fully validates.
  static func word(
    _ noun: String,
    example: String,
    pattern: String,
    maximumLength: Int = 253
  ) -> Self {
    let expression = Pattern(pattern)
    let verdicts = Memo<String, Bool>()
    return text(noun, example: example, pattern: pattern, maximumLength: maximumLength) { text in
      verdicts.result(for: text) { expression.matches(text) } ? text : nil
    }
  }
}

extension Codec {
  /// One of the cases of a type, by its raw value.
  static func choice(
    of noun: String,
    doc: @escaping @Sendable (Value) -> String
  ) -> Self where Value: CaseIterable & RawRepresentable<String> {
    let choices = Value.allCases.map { Choice(word: $0.rawValue, doc: doc($0)) }
    return Self(
      shape: .choice(choices),
      read: { node, path, context in
        guard let scalar = context.scalar(node, path, expected: noun) else { return nil }
        if let value = Value(rawValue: scalar.text) { return value }
        context.reject(path, at: node.position, word: scalar.text, noun: noun, choices)
        return nil
      },
      write: { .string($0.rawValue) }
    )
  }
}

extension Codec where Value == Int {
  /// A whole number, in decimal.
  static func integer(_ range: ClosedRange<Int>, example: Int? = nil, noun: String? = nil) -> Self {
    let noun: String = noun ?? "a number from \(range.lowerBound) to \(range.upperBound)"
    return Self(
      shape: .integer(range, example: example ?? range.lowerBound),
      read: { node, path, context in
        guard let scalar = context.scalar(node, path, expected: noun) else { return nil }
        let digits = scalar.text.hasPrefix("-") ? scalar.text.dropFirst() : scalar.text[...]
        guard digits.utf8.allSatisfy(\.isDigit), digits == "0" || !digits.hasPrefix("0"),
          let value = Int(scalar.text), range.contains(value)
        else {
          context.reject(path, at: node.position, "\(Excerpt.quoted(scalar.text)) is not \(noun)")
          return nil
        }
        guard scalar.isPlain else {
          context.reject(path, at: node.position, "must be a number, not text: remove the quotes")
          return nil
        }
        return value
      },
      write: { .integer($0) }
    )
  }
}

extension Codec where Value == Bool {
  static var bool: Self {
    let noun = "true or false"
    return Self(
      shape: .bool,
      read: { node, path, context in
        guard let scalar = context.scalar(node, path, expected: noun) else { return nil }
        if scalar.kind == .bool { return scalar.text.lowercased() == "true" }
        context.reject(path, at: node.position, "must be \(noun), without quotes")
        return nil
      },
      write: { .bool($0) }
    )
  }
}

extension DecodingContext {
  /// Returns a node's scalar value; records an error and returns nil if the node is empty or not a
  /// scalar.
  package mutating func scalar(
    _ node: YAMLNode,
    _ path: SpecPath,
    expected noun: String,
    example: String? = nil
  ) -> YAMLScalar? {
    guard case .scalar(let scalar) = node.content else {
      let hint = example.map { ": write it like \($0)" } ?? ""
      reject(path, at: node.position, "must be \(noun), not \(node.kindName)" + hint)
      return nil
    }
    guard !node.isNull else {
      reject(path, at: node.position, "is empty: give \(noun), or remove the key")
      return nil
    }
    return scalar
  }

  /// Reports a value that is not one of the allowed choices.
  mutating func reject(
    _ path: SpecPath,
    at position: SourcePosition,
    word: String,
    noun: String,
    _ choices: [Choice]
  ) {
    reject(path, at: position, word: word, noun: noun, among: choices.map(\.word))
  }

  package mutating func reject(
    _ path: SpecPath,
    at position: SourcePosition,
    word: String,
    noun: String,
    among words: [String]
  ) {
    reject(
      path,
      at: position,
      "\(Excerpt.quoted(word)) is not \(noun)",
      allowed: words,
      suggestion: NearestSpelling.of(word, among: words) ?? KeySynonyms.value(word, among: words)
    )
  }
}
