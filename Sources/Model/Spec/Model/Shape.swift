// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// What may stand in a place of the file, without the types it is read to: what the schema, the
/// reference and the examples are made from.
indirect enum Shape: Sendable {
  case text(TextFormat)
  case integer(ClosedRange<Int>, example: Int)
  case bool
  case choice([Choice])
  case list(Self, minimum: Int)
  /// One item, or a list of them.
  case oneOrList(Self)
  case either(Self, Self)
  /// One value, or two with a comma between them.
  case perFamily(Self)
  /// Keys of the user's own.
  case map(keys: Self, values: Self)
  case record([FieldShape])
  /// The keys that hosts inherit.
  case hostKeys([FieldShape])
  /// Settings of another program, in its own names; `values` is the JSON Schema of each.
  case settings(_ noun: String, values: JSONValue, example: JSONValue)
  /// One of some words, or a mapping with one of some keys.
  case wordOrPair([Choice], [FieldShape])
}

/// How a kind of text is written.
struct TextFormat: Sendable {
  /// For a sentence, with its article: `an IPv4 network`.
  let noun: String
  let example: String
  /// A regular expression of JSON Schema's dialect that every right text matches.
  ///
  /// A text that matches may still be wrong: the decoder judges more than an expression can.
  let pattern: String
  let maximumLength: Int
  var mayBeNumber = false
  /// Whether it can be a path on the operator's machine, relative to the file that has it.
  var isLocalPath: Bool = false
}

/// A word that may be chosen.
struct Choice: Sendable {
  let word: String
  /// A sentence.
  let doc: String
}

/// A key as readers of the file see it.
struct FieldShape: Sendable {
  enum Presence: Sendable {
    case required
    case defaulted(JSONValue)
    /// What holds while the key is absent, as a clause.
    case optional(String)
    /// A mapping that may be left out, because all its keys may.
    case group
  }

  let key: String
  /// Sentences.
  let doc: String
  let presence: Presence
  let shape: Shape
  let change: KeyChange
  /// Whether `null` removes an inherited value of the key, and of the keys inside it.
  var isRemovable = false
  var isInExamples = false
  /// Whether a text can stand for the mapping.
  var mayBeText = false

  var isRequired: Bool {
    if case .required = presence { return true }
    return false
  }
}

extension Shape {
  /// A right value to show where none is set.
  var example: JSONValue {
    switch self {
    case .text(let format): .string(format.example)
    case .integer(_, let example): .integer(example)
    case .bool: true
    case .choice(let choices): .string(choices.first?.word ?? "")
    case .list(let item, _): .array([item.example])
    case .perFamily(let item), .oneOrList(let item), .either(let item, _): item.example
    case .map(let keys, let values):
      .ordered([(key: keys.example.flow, value: values.example)])
    case .record(let fields):
      .ordered(
        fields.filter { $0.isRequired || $0.isInExamples }.map {
          (key: $0.key, value: $0.shape.example)
        }
      )
    case .hostKeys: ["labels": ["tier": "storage"]]
    case .settings(_, _, let example): example
    case .wordOrPair(let choices, _): .string(choices.first?.word ?? "")
    }
  }
}
