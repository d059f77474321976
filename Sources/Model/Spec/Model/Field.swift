// SPDX-License-Identifier: Apache-2.0

import Values
package import YAML

/// One key of a mapping: its name, description, target and codec, and the effect of changing it.
///
/// The decoder, the JSON Schema, the reference and the examples all come from values of this type;
/// defaults are those of the spec's own types.
struct Field<Root: Sendable>: Sendable {
  let key: String
  let isRequired: Bool
  let shape: @Sendable (_ start: Root) -> FieldShape
  let read: @Sendable (YAMLNode, SpecPath, inout Root, inout DecodingContext) -> Void
  /// Encodes the key's value; returns nil if the value is absent.
  let write: @Sendable (Root) -> JSONValue?

  /// A key that every file needs.
  static func required<Value: Sendable>(
    _ key: String,
    _ target: any WritableKeyPath<Root, Value> & Sendable,
    _ codec: Codec<Value>,
    change: KeyChangeEffect,
    doc: () -> String
  ) -> Self {
    value(key, target, codec, isRequired: true, change, doc()) { _ in .required }
  }

  /// A key that keeps its default value if it is omitted.
  static func defaulted<Value: Sendable>(
    _ key: String,
    _ target: any WritableKeyPath<Root, Value> & Sendable,
    _ codec: Codec<Value>,
    change: KeyChangeEffect,
    doc: () -> String
  ) -> Self {
    value(key, target, codec, change, doc()) { start in
      .defaulted(codec.write(start[keyPath: target]))
    }
  }

  /// An optional key, with a description of the behavior if it is omitted.
  static func optional<Value: Sendable>(
    _ key: String,
    _ target: any WritableKeyPath<Root, Value?> & Sendable,
    _ codec: Codec<Value>,
    absent: String,
    change: KeyChangeEffect,
    doc: () -> String
  ) -> Self {
    let doc = doc()
    return Self(
      key: key,
      isRequired: false,
      shape: { _ in
        FieldShape(
          key: key,
          doc: doc,
          presence: .optional(absent),
          shape: codec.shape,
          change: change
        )
      },
      read: { node, path, root, context in
        if let value = codec.read(node, path, &context) { root[keyPath: target] = value }
      },
      write: { $0[keyPath: target].map(codec.write) }
    )
  }

  /// A key that is required only in some cases, which a rule checks.
  ///
  /// `none` is the sentinel value for an absent key.
  static func conditional<Value: Sendable & Equatable>(
    _ key: String,
    _ target: any WritableKeyPath<Root, Value> & Sendable,
    _ codec: Codec<Value>,
    none: Value,
    absent: String,
    change: KeyChangeEffect,
    doc: () -> String
  ) -> Self {
    value(key, target, codec, change, doc()) { _ in
      .optional(absent)
    } isAbsent: {
      $0 == none
    }
  }

  private static func value<Value: Sendable>(
    _ key: String,
    _ target: any WritableKeyPath<Root, Value> & Sendable,
    _ codec: Codec<Value>,
    isRequired: Bool = false,
    _ change: KeyChangeEffect,
    _ doc: String,
    presence: @escaping @Sendable (_ start: Root) -> FieldShape.Presence,
    isAbsent: @escaping @Sendable (Value) -> Bool = { _ in false }
  ) -> Self {
    Self(
      key: key,
      isRequired: isRequired,
      shape: {
        FieldShape(key: key, doc: doc, presence: presence($0), shape: codec.shape, change: change)
      },
      read: { node, path, root, context in
        if let value = codec.read(node, path, &context) { root[keyPath: target] = value }
      },
      write: { isAbsent($0[keyPath: target]) ? nil : codec.write($0[keyPath: target]) }
    )
  }

  /// This key, shown in the example for its mapping although it is not required.
  var shownInExamples: Self {
    Self(
      key: key,
      isRequired: isRequired,
      shape: { start in
        var shown = self.shape(start)
        shown.isInExamples = true
        return shown
      },
      read: self.read,
      write: self.write
    )
  }

  /// A key that has the same value in every file.
  static func constant(_ key: String, _ word: String, _ doc: String) -> Self {
    let shape = FieldShape(
      key: key,
      doc: doc,
      presence: .required,
      shape: .choice([Choice(word: word, doc: doc)]),
      change: .ofKeys
    )
    return Self(
      key: key,
      isRequired: true,
      shape: { _ in shape },
      read: { node, path, _, context in
        guard let scalar = context.scalar(node, path, expected: word), scalar.text != word else {
          return
        }
        context.reject(
          path,
          at: node.position,
          "must be \(word), not \(Excerpt.quoted(scalar.text))"
        )
      },
      write: { _ in .string(word) }
    )
  }

  /// A mapping that only groups keys.
  static func group(_ key: String, _ doc: String, _ fields: Self...) -> Self {
    let isRequired = fields.contains(where: \.isRequired)
    return Self(
      key: key,
      isRequired: isRequired,
      shape: { start in
        FieldShape(
          key: key,
          doc: doc,
          presence: isRequired ? .required : .group,
          shape: .record(fields.map { $0.shape(start) }),
          change: .ofKeys
        )
      },
      read: { node, path, root, context in context.read(node, path, fields, into: &root) },
      write: { write(fields, $0) }
    )
  }

  /// Returns the YAML mapping that sets this key to `word`; nil if `word` is not one of its choices.
  fileprivate func mapping(choosing word: String, in root: Root) -> String? {
    guard case .choice(let choices) = shape(root).shape,
      choices.contains(where: { $0.word == word })
    else { return nil }
    return "{\(key): \(word)}"
  }

  static func write(_ fields: [Self], _ root: Root) -> JSONValue {
    .ordered(
      fields.compactMap { field in
        field.write(root).map { (key: field.key, value: $0) }
      }
    )
  }
}

extension DecodingContext {
  /// Reads the keys of a mapping into `root`; errors in one key do not hide errors in another.
  mutating func read<Root>(
    _ node: YAMLNode,
    _ path: SpecPath,
    _ fields: [Field<Root>],
    into root: inout Root
  ) {
    if let text = node.text, let key = KeySynonyms.gluedKey(text, among: fields.map(\.key)) {
      return reject(path, at: node.position, "put a space after the colon of '\(key):'")
    }
    if let word = node.text, let mapping = fields.first?.mapping(choosing: word, in: root) {
      return reject(path, at: node.position, "must be a mapping: write \(mapping)")
    }
    guard let entries = entries(of: node, path) else { return }
    var missing = Set(fields.filter(\.isRequired).map(\.key))
    for entry in entries {
      guard let field = fields.first(where: { $0.key == entry.key }) else {
        if KeySynonyms.turnsOnOrOff(entry.key),
          let mapping = fields.first?.mapping(choosing: "none", in: root)
        {
          let message = "is unknown: remove it; to turn the component off, write \(mapping)"
          error(path[entry.key], at: entry.keyPosition, message)
          continue
        }
        // Do not also report a misspelled key as missing.
        if let meant = unknown(entry, path, among: fields.map(\.key)),
          missing.remove(meant) != nil || !isWritten(path[meant])
        {
          note(path[meant], at: entry.value.position)
          markBroken(path[meant])
        }
        continue
      }
      missing.remove(entry.key)
      note(path[entry.key], at: entry.value.position)
      if field.isRequired, entry.value.isNull {
        reject(path[entry.key], at: entry.value.position, field.shape(root).shape.empty)
        continue
      }
      field.read(entry.value, path[entry.key], &root, &self)
    }
    for field in fields where missing.contains(field.key) {
      reject(path[field.key], at: node.position, field.shape(root).shape.missing)
    }
  }

  /// Returns the entries of a mapping, each key once; records an error and returns nil for any
  /// other node.
  package mutating func entries(of node: YAMLNode, _ path: SpecPath) -> [YAMLEntry]? {
    guard case .mapping(let entries) = node.content else {
      reject(
        path,
        at: node.position,
        node.isNull
          ? "is empty: give its keys below it, indented, or remove it"
          : "must be a mapping of keys to values, not \(node.kindName)"
      )
      return nil
    }
    var first: [String: SourcePosition] = [:]
    return entries.filter { entry in
      if let earlier = first[entry.key] {
        error(path[entry.key], at: entry.keyPosition, "is given twice, first at \(earlier)")
        return false
      }
      first[entry.key] = entry.keyPosition
      return true
    }
  }

  /// Reports a key that is unknown at its location.
  /// - Returns: the key that was probably meant.
  @discardableResult
  mutating func unknown(_ entry: YAMLEntry, _ path: SpecPath, among keys: [String]) -> String? {
    func report(_ message: String, suggestion: String? = nil) {
      error(path[entry.key], at: entry.keyPosition, message, allowed: keys, suggestion: suggestion)
    }
    // Hints are slow to compute, and are not shown beyond the error limit.
    guard diagnostics.count <= SpecReader.maximumDiagnostics else {
      report("is unknown")
      return nil
    }
    if let key = KeySynonyms.gluedKey(entry.key, among: keys) {
      error(path, at: entry.keyPosition, "put a space after the colon of '\(key):'")
      return key
    }
    let same = KeySynonyms.key(entry.key, among: keys)
    if same == nil, let place = KeySynonyms.place(of: entry.key) {
      error(path[entry.key], at: entry.keyPosition, "is unknown here: use \(place)")
      return nil
    }
    let near = same ?? NearestSpelling.of(entry.key, among: keys)
    let home = near == nil ? ClusterModel.home(of: entry.key) : nil
    report(home.map { "is unknown here: it belongs in \($0)" } ?? "is unknown", suggestion: near)
    return near
  }
}

extension Shape {
  var isRecord: Bool {
    if case .record = self { true } else { false }
  }

  /// The error message for a missing required key.
  var missing: String { "is missing" + wanted }

  /// The error message for a key without a value.
  var empty: String { "is empty" + (isRecord ? ": give its keys below it, indented" : wanted) }

  private var wanted: String {
    switch self {
    case .text(let format): ": it is \(format.noun), such as \(format.example)"
    case .choice(let choices) where choices.count == 1: ": it is \(choices[0].word)"
    default: ""
    }
  }
}
