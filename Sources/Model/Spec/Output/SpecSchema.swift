// SPDX-License-Identifier: Apache-2.0

import Values

/// The JSON Schema of cluster.yaml.
package enum SpecSchema {
  /// Returns a draft 2020-12 schema, for completion and validation in editors.
  ///
  /// The decoder rejects everything that the schema rejects, and more.
  package static func jsonSchema() -> String {
    JSONValue.ordered(
      [
        ("$schema", .string("https://json-schema.org/draft/2020-12/schema")),
        ("title", .string("A cluster of Kubewright (\(ClusterModel.apiVersion))")),
      ] + members(of: ClusterModel.shapes)
    ).json
  }

  private static func schema(_ field: FieldShape) -> JSONValue {
    var own: [JSONValue.Entry] = [("description", .string(field.doc))]
    if case .defaulted(let value) = field.presence { own.append(("default", value)) }
    for (key, value) in members(of: field.shape) {
      own.append((key, key == "type" && field.mayBeText ? .array([value, "string"]) : value))
    }
    let schema = JSONValue.ordered(own)
    return field.isRemovable ? allowingNull(schema) : schema
  }

  /// Returns a schema that also allows null, except in list items, because lists are inherited
  /// whole.
  private static func allowingNull(_ schema: JSONValue) -> JSONValue {
    guard case .object = schema else { return schema }
    return .ordered(
      schema.entries.map { key, value in
        switch key {
        case "type": (key, .array((value.string == nil ? value.array : [value]) + ["null"]))
        case "enum": (key, .array(value.array + [.null]))
        case "oneOf": (key, .array(value.array + [["type": "null"]]))
        case "additionalProperties": (key, allowingNull(value))
        case "properties":
          (
            key,
            .ordered(
              value.entries.map { name, inner in
                let isRequired = schema["required"]?.array.contains(.string(name)) == true
                return (name, isRequired ? inner : allowingNull(inner))
              }
            )
          )
        default: (key, value)
        }
      }
    )
  }

  private static func members(of fields: [FieldShape]) -> [JSONValue.Entry] {
    [
      ("type", .string("object")),
      ("additionalProperties", .bool(false)),
      ("required", .array(fields.filter(\.isRequired).map { .string($0.key) })),
      ("properties", .ordered(fields.map { ($0.key, schema($0)) })),
    ]
  }

  private static func members(of shape: Shape) -> [JSONValue.Entry] {
    switch shape {
    case .text(let format):
      return members(of: format) + [("examples", .array([.string(format.example)]))]
    case .integer(let range, _):
      return [
        ("type", .string("integer")), ("minimum", .integer(range.lowerBound)),
        ("maximum", .integer(range.upperBound)),
      ]
    case .bool: return [("type", "boolean")]
    case .choice(let choices):
      return [
        ("enum", .array(choices.map { .string($0.word) })),
        // Editors show these texts beside each word.
        ("markdownEnumDescriptions", .array(choices.map { .string($0.doc) })),
      ]
    case .list(let item, let minimum):
      return [("type", .string("array")), ("items", .ordered(members(of: item)))]
        + (minimum > 0 ? [("minItems", .integer(minimum))] : [])
    case .oneOrList(let item):
      let forms = [item, Shape.list(item, minimum: 0)].map { JSONValue.ordered(members(of: $0)) }
      return [("oneOf", .array(forms))]
    case .either(let first, let second):
      return [("oneOf", .array([first, second].map { JSONValue.ordered(members(of: $0)) }))]
    case .perFamily(let item):
      let pair = TextFormat(noun: "", example: "", pattern: "^[^,]+,[^,]+$", maximumLength: 253)
      let forms = [members(of: item), members(of: pair)].map { JSONValue.ordered($0) }
      return [("oneOf", .array(forms))]
    case .map(.text(let keys), .text(let values)):
      return [
        ("type", .string("object")), ("propertyNames", .ordered(members(of: keys))),
        ("additionalProperties", .ordered(members(of: values))),
      ]
    case .settings(_, let values, _):
      return [("type", .string("object")), ("additionalProperties", values)]
    case .map(let keys, let values):
      return [
        ("type", "object"), ("propertyNames", .ordered(members(of: keys))),
        ("additionalProperties", .ordered(members(of: values))),
      ]
    case .record(let fields), .hostKeys(let fields):
      return members(of: fields)
    case .wordOrPair(let choices, let pairs):
      let forms: [JSONValue] =
        [.ordered(members(of: .choice(choices)))] + pairs.map { .ordered(members(of: [$0])) }
      return [("oneOf", .array(forms))]
    }
  }

  private static func members(of format: TextFormat) -> [JSONValue.Entry] {
    [
      ("type", format.mayBeNumber ? ["string", "number"] : "string"),
      ("pattern", .string(format.pattern)),
      ("maxLength", .integer(format.maximumLength)),
    ]
  }
}
