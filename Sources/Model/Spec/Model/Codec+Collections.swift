// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

extension Codec {
  /// A list of at least `minimum` items, of which no two may have the same `identity`.
  static func list<Item: Sendable>(
    of item: Codec<Item>,
    minimum: Int = 0,
    identity: (@Sendable (Item) -> String)? = nil
  ) -> Self where Value == [Item] {
    Self(
      shape: .list(item.shape, minimum: minimum),
      read: { node, path, context in
        guard case .sequence(let nodes) = node.content else {
          var message = "must be a list, not \(node.kindName)"
          if let text = node.text, !node.isNull, !item.shape.isRecord {
            var trial: DecodingContext = DecodingContext(start: node.position)
            if !text.contains(",") { _ = item.read(node, path, &trial) }
            let meant: String = trial.diagnostics.first?.suggestion ?? text
            message += ": write [\(Excerpt.quoted(meant).dropFirst().dropLast())]"
          }
          context.reject(path, at: node.position, message)
          return nil
        }
        if nodes.count < minimum {
          context.reject(path, at: node.position, "is empty: at least \(minimum) must be named")
        }
        var items: [Item] = []
        var first: [String: SourcePosition] = [:]
        for (index, node) in nodes.enumerated() {
          context.note(path[index], at: node.position)
          guard let value = item.read(node, path[index], &context) else {
            context.markBroken(path)
            continue
          }
          items.append(value)
          guard let key = identity?(value) else { continue }
          if let earlier = first[key] {
            context.error(
              path[index],
              "\(Excerpt.quoted(key)) is listed twice, first at \(earlier)"
            )
          } else {
            first[key] = node.position
          }
        }
        return items
      },
      write: { .array($0.map(item.write)) }
    ).readOnce
  }

  /// One item, or a list of them.
  static func oneOrList<Item: Sendable>(of item: Codec<Item>) -> Self where Value == [Item] {
    let several = list(of: item)
    return Self(
      shape: .oneOrList(item.shape),
      read: { node, path, context in
        if case .sequence = node.content { return several.read(node, path, &context) }
        return item.read(node, path, &context).map { [$0] }
      },
      write: { $0.count == 1 ? item.write($0[0]) : several.write($0) }
    )
  }

  /// One value, or two comma-separated values for dual stack.
  static func perFamily<Item>(_ item: Codec<Item>) -> Self where Value == PerFamily<Item> {
    Self(
      shape: .perFamily(item.shape),
      read: { node, path, context in
        guard case .scalar(let scalar) = node.content, scalar.text.contains(",") else {
          return item.read(node, path, &context).map { PerFamily($0) }
        }
        let parts = scalar.text.split(
          separator: ",",
          maxSplits: 1,
          omittingEmptySubsequences: false
        )
        .compactMap { part in
          // Quotes apply to the whole pair, so each part may be a number.
          let scalar = YAMLScalar(String(part.drop { $0 == " " }), .plain)
          return item.read(
            YAMLNode(position: node.position, content: .scalar(scalar)),
            path,
            &context
          )
        }
        return parts.count == 2 ? PerFamily(parts[0], parts[1]) : nil
      },
      write: { $0.second == nil ? item.write($0.first) : .string($0.description) }
    )
  }

  /// A list without duplicates.
  static func distinct<Item: Sendable & CustomStringConvertible>(
    _ item: Codec<Item>,
    minimum: Int = 0
  ) -> Self where Value == [Item] {
    list(of: item, minimum: minimum, identity: \.description)
  }

  /// A mapping with user-defined keys.
  static func map(
    keys: Codec<String>,
    values: Codec<String>
  ) -> Self where Value == [String: String] {
    Self(
      shape: .map(keys: keys.shape, values: values.shape),
      read: { node, path, context in
        guard let entries = context.entries(of: node, path) else { return nil }
        var result: [String: String] = [:]
        for entry in entries {
          let keyNode = YAMLNode(
            position: entry.keyPosition,
            content: .scalar(YAMLScalar(entry.key, .doubleQuoted))
          )
          let path = path[entry.key]
          context.note(path, at: entry.keyPosition)
          guard let key = keys.read(keyNode, path, &context),
            let value = values.read(entry.value, path, &context)
          else { continue }
          result[key] = value
        }
        return result
      },
      write: { map in
        .ordered(
          map.sorted { $0.key < $1.key }.map {
            (key: $0.key, value: .string($0.value))
          }
        )
      }
    ).readOnce
  }

  /// This codec, which decodes a value once for all hosts that inherit it.
  private var readOnce: Self {
    Self(
      shape: shape,
      read: { node, path, context in context.once(path) { read(node, path, &$0) } },
      write: write
    )
  }

  /// A mapping with the given keys, decoded on top of `start`, which holds the defaults.
  ///
  /// Decoding never returns nil, so that list items keep their indexes.
  static func record(start: Value, _ fields: [Field<Value>]) -> Self {
    Self(
      shape: .record(fields.map { $0.shape(start) }),
      read: { node, path, context in
        var value = start
        context.read(node, path, fields, into: &value)
        return value
      },
      write: { value in Field.write(fields, value) }
    )
  }

  /// One of a set of keywords, or a mapping with exactly one of a set of keys.
  static func wordOrPair(
    _ noun: String,
    words: [(word: String, value: Value, doc: String)],
    pairs: [Pair<Value>]
  ) -> Self where Value: Equatable {
    let choices = words.map { Choice(word: $0.word, doc: $0.doc) }
    let keys = pairs.map(\.key)
    return Self(
      shape: .wordOrPair(choices, pairs.map(\.field)),
      read: { node, path, context in
        if case .scalar = node.content {
          guard let scalar = context.scalar(node, path, expected: noun) else { return nil }
          if let match = words.first(where: { $0.word == scalar.text }) { return match.value }
          if let pair = pairs.first(where: { $0.key == scalar.text }) {
            context.reject(
              path,
              at: node.position,
              "needs a value: {\(pair.key): \(pair.codec.shape.example.flow)}"
            )
            return nil
          }
          context.reject(
            path,
            at: node.position,
            "\(Excerpt.quoted(scalar.text)) is not \(noun)",
            allowed: choices.map(\.word) + keys.map { "{\($0): …}" },
            suggestion: NearestSpelling.of(scalar.text, among: choices.map(\.word))
          )
          return nil
        }
        guard let entries = context.entries(of: node, path) else { return nil }
        guard let entry = entries.first, entries.count == 1 else {
          context.reject(path, at: node.position, "must have just one key", allowed: keys)
          return nil
        }
        guard let pair = pairs.first(where: { $0.key == entry.key }) else {
          context.unknown(entry, path, among: keys)
          return nil
        }
        context.note(path[entry.key], at: entry.value.position)
        return pair.codec.read(entry.value, path[entry.key], &context).map(pair.make)
      },
      write: { value in
        for pair in pairs {
          if let text = pair.get(value) {
            return .ordered([(key: pair.key, value: pair.codec.write(text))])
          }
        }
        return .string(words.first { $0.value == value }?.word ?? "")
      }
    )
  }
}

/// A value written as a mapping with one key.
struct Pair<Value: Sendable>: Sendable {
  let key: String
  let doc: String
  let codec: Codec<String>
  let make: @Sendable (String) -> Value
  let get: @Sendable (Value) -> String?

  var field: FieldShape {
    FieldShape(key: key, doc: doc, presence: .required, shape: codec.shape, change: .ofKeys)
  }
}
