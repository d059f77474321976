// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The allowed structure of a value, independent of its Swift type, from which the schema, the
/// reference and the examples are generated.
indirect enum Shape: Sendable {
  case text(TextFormat)
  case integer(ClosedRange<Int>, example: Int)
  case bool
  case choice([Choice])
  case list(Self, minimum: Int)
  /// One item, or a list of them.
  case oneOrList(Self)
  case either(Self, Self)
  /// One value, or two comma-separated values.
  case perFamily(Self)
  /// A mapping with user-defined keys.
  case map(keys: Self, values: Self)
  case record([FieldShape])
  /// The keys that hosts inherit.
  case hostKeys([FieldShape])
  /// A component's settings, under their native names; `values` is the JSON Schema of each.
  case settings(_ noun: String, values: JSONValue, example: JSONValue)
  /// One of a set of keywords, or a mapping with one of a set of keys.
  case wordOrPair([Choice], [FieldShape])
}

/// The format of a string value.
struct TextFormat: Sendable {
  /// The format's name in messages, with its article: `an IPv4 network`.
  let noun: String
  let example: String
  /// A regular expression of JSON Schema's dialect that every valid string matches.
  ///
  /// A matching string may still be invalid: the decoder checks more than a regular expression can.
  let pattern: String
  let maximumLength: Int
  var mayBeNumber = false
  /// Whether the string can be a path on the operator's machine, relative to the file that has it.
  var isLocalPath: Bool = false
}

/// An allowed value of an enumerated key.
struct Choice: Sendable {
  let word: String
  /// The description, as one sentence.
  let doc: String
}

/// The user-facing description of a key.
struct FieldShape: Sendable {
  enum Presence: Sendable {
    case required
    case defaulted(JSONValue)
    /// An optional key, with a clause that describes the behavior if it is absent.
    case optional(String)
    /// A mapping that may be omitted, because all its keys are optional.
    case group
  }

  let key: String
  /// The description, in full sentences.
  let doc: String
  let presence: Presence
  let shape: Shape
  let change: KeyChangeEffect
  /// Whether `null` removes an inherited value of the key, and of the keys inside it.
  var isRemovable = false
  var isInExamples = false
  /// Whether a string is accepted as shorthand for the mapping.
  var mayBeText = false

  var isRequired: Bool {
    if case .required = presence { return true }
    return false
  }
}

extension Shape {
  /// A valid example value, shown where none is set.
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
