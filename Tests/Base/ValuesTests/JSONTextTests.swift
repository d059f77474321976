// SPDX-License-Identifier: Apache-2.0

import Essentials
import Testing
import Values

/// Foundation's decoder is the reference.
///
/// It also accepts a comma after the last item.
@Suite struct JSONTextTests {
  private struct Reference: Codable {
    let value: JSONValue

    init(from decoder: any Decoder) throws {
      let container = try decoder.singleValueContainer()
      if container.decodeNil() {
        value = .null
      } else if let bool = try? container.decode(Bool.self) {
        value = .bool(bool)
      } else if let number = try? container.decode(Double.self) {
        let whole = abs(number) > 1e15 ? try? container.decode(Int.self) : nil
        value = whole.map(JSONValue.integer) ?? .number(number)
      } else if let string = try? container.decode(String.self) {
        value = .string(string)
      } else if let items = try? container.decode([Reference].self) {
        value = .array(items.map(\.value))
      } else {
        value = .object(try container.decode([String: Reference].self).mapValues(\.value))
      }
    }

    init(_ value: JSONValue) { self.value = value }

    func encode(to encoder: any Encoder) throws {
      var container = encoder.singleValueContainer()
      switch value {
      case .null: try container.encodeNil()
      case .bool(let value): try container.encode(value)
      case .number(let value): try container.encode(value)
      case .largeInteger(let value): try container.encode(value)
      case .string(let value): try container.encode(value)
      case .array(let items): try container.encode(items.map(Reference.init))
      case .object(let members, _): try container.encode(members.mapValues(Reference.init))
      }
    }

    static func parse(_ text: [UInt8]) -> JSONValue? {
      guard String(decoding: text, as: UTF8.self).firstMatch(of: /,\s*[\]}]/) == nil
      else { return nil }
      return try? JSONDecoder().decode(Reference.self, from: Data(text)).value
    }
  }

  private static let texts = [
    #"{"a": [1, -2.5e3, 0, 0.5, 1E+2, true, false, null, "", {}], "b": {"c": []}}"#,
    " [ ] ", "\t{\r\n}\n", #""a\"\\\/\b\f\n\r\t\u0041\u00e9\ud83d\ude00é😀""#,
    #"["\u20AC", 123456789012345678]"#,
    // None of these is valid.
    "", " ", "01", "-", "1.", ".5", "1e", "+1", "1 2", "[1,]", "[,1]", "[1 2]", "{,}", #"{"a"}"#,
    #"{"a":}"#,
    #"{"a":1,}"#, "{a:1}", "tru", "nul", "truex", "[", "{", "]", #"""#, #""\"#, #""\x""#,
    #""\u12""#,
    #""\u12g4""#, #""\ud83d""#, #""\ud83dx""#, #""\ude00""#, #""\ud83d\u0041""#, "\"a\nb\"",
    "1e999",
    "NaN",
  ]

  @Test(arguments: texts) func textIsReadLikeByFoundation(_ text: String) {
    #expect(JSONValue.parse(Array(text.utf8)) == Reference.parse(Array(text.utf8)))
  }

  /// Each text with one byte missing, doubled or replaced.
  @Test(arguments: texts) func damagedTextIsReadLikeByFoundation(_ text: String) {
    let bytes = Array(text.utf8)
    for index in bytes.indices {
      var variants = [bytes, bytes]
      variants[0].remove(at: index)
      variants[1].insert(bytes[index], at: index)
      for byte in [0x22, 0x2D, 0x30, 0x5C, 0x7D, 0x80, 0xFF] as [UInt8] {
        var variant = bytes
        variant[index] = byte
        variants.append(variant)
      }
      for variant in variants {
        let shown = String(decoding: variant, as: UTF8.self)
        #expect(JSONValue.parse(variant) == Reference.parse(variant), "\(shown)")
      }
    }
  }

  /// The annotation of the last applied configuration must not change with the encoder.
  @Test func valuesAreWrittenLikeByFoundation() throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let controls = String(decoding: Array(0...127), as: UTF8.self)
    let values =
      Self.texts.prefix(4).compactMap { JSONValue.parse(Array($0.utf8)) } + [
        .string(controls), ["b": 1, "a.b": 2, "aB": 3, "é": 4, "": 5, "a/b": "c/d"],
        [-1, 0, 65536, .number(0.1), .number(-2.5e-7), .number(1e15)],
      ]
    for value in values {
      let expected = String(decoding: try encoder.encode(Reference(value)), as: UTF8.self)
      #expect(String(decoding: value.encoded, as: UTF8.self) == expected)
      #expect(JSONValue.parse(value.encoded) == value)
    }
  }

  @Test(arguments: [
    ("9007199254740992", "9007199254740992"), ("9007199254740993", "9007199254740992"),
    ("-1234567890123456789", "-1234567890123456768"),
    ("9223372036854775807", "9.223372036854776e+18"),
  ])
  func wholeNumbersStayExactAndKeepTheirDigests(text: String, recorded: String) throws {
    let value = try #require(JSONValue.parse(Array(text.utf8)))
    #expect(value.integer == Int(text) && value.scalarText == text)
    #expect(value.recordedForm == Array(recorded.utf8))
  }

  @Test(arguments: [
    (#"{"a": [{"b": [1, [2]], "c": 3}, {"c": 4, "b": []}]}"#, #"{"a": [{"c": 3}, {"c": 4}]}"#),
    (#"{"a": {"b": [{"k:[\"]\\": "]"}], "c": 1}}"#, #"{"a": {"c": 1}}"#),
    (#"{"b": [1], "a": {"c": {"b": [2]}}}"#, #"{"b": [1], "a": {"c": {"b": [2]}}}"#),
    (#"{"a": {"b": {"b": [1]}}}"#, #"{"a": {"b": {"b": [1]}}}"#),
    (#"{"a": {"b": [[1]}}"#, ""), (#"{"a": {"b": ["\"#, ""), (#"{"a": {"b": []]}}"#, ""),
  ])
  func onlyArraysAtThePathAreLeftOut(text: String, rest: String) {
    #expect(
      JSONValue.parse(Array(text.utf8), without: ["a", "b"]) == Reference.parse(Array(rest.utf8))
    )
  }

  @Test func deepNestingIsRefused() {
    func nested(_ depth: Int) -> [UInt8] {
      Array((String(repeating: "[", count: depth) + String(repeating: "]", count: depth)).utf8)
    }
    #expect(JSONValue.parse(nested(250)) != nil)
    #expect(JSONValue.parse(nested(100_000)) == nil)
  }
}
