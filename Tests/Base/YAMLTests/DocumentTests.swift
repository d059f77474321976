// SPDX-License-Identifier: Apache-2.0

import Testing
import Values
import YAML

struct DocumentTests {
  private static func node(_ text: String, file: String = "a.yaml") throws -> YAMLNode {
    try #require(try YAMLReader.document(text, file: file, keepsDuplicates: true))
  }

  @Test(arguments: [
    ("{z: 1, a: 2}", "{m: 3, z: 4}", "{z: 4, a: 2, m: 3}"),
    ("{a: {c: 1, b: 2}}", "{a: {b: 3}}", "{a: {c: 1, b: 3}}"),
    ("{a: [1, 2]}", "{a: [3, null]}", "{a: [3, null]}"),
    ("{a: 1, b: 2}", "{a: null, c: ~}", "{b: 2}"),
    ("{a: 1}", "{a: {b: null, c: 2}}", "{a: {c: 2}}"),
    ("{a: {b: 1}}", "{a: text}", "{a: text}"),
    ("{a: null}", "{b: 'null'}", #"{a: null, b: "null"}"#),
    ("[1]", "{a: 1}", "{a: 1}"),
  ])
  func valuesAndNodesMergeAlike(_ base: String, _ patch: String, _ merged: String) throws {
    let base = try Self.node(base)
    let patch = try Self.node(patch)
    #expect(base.merging(patch).value.flow == merged)
    #expect(base.value.merging(patch.value).flow == merged)
  }

  @Test func aMergeKeepsPositionsAndKeysThatAreGivenTwice() throws {
    let merged = try Self.node("a: 1\nb: 2").merging(try Self.node("b: 3\nb: 4", file: "b.yaml"))
    let places = merged.entries.map {
      "\($0.key) \($0.value.position.file):\($0.value.position.line)"
    }
    #expect(places == ["a a.yaml:1", "b b.yaml:1", "b b.yaml:2"])
  }

  @Test func onlyFilesShowTheOrder() {
    let value: JSONValue = ["b": [1], "a": [:]]
    #expect(value == ["a": [:], "b": [1]])
    #expect(value.encoded == Array(#"{"a":{},"b":[1]}"#.utf8))
    #expect(value.json == "{\n  \"b\": [\n    1\n  ],\n  \"a\": {}\n}\n")
    #expect(value.yaml == "b:\n  - 1\na: {}\n")
  }

  @Test func everyWrittenFormIsReadAsTheSameValue() throws {
    let value: JSONValue = [
      "texts": ["", "on", "1_000", "0b1", "1.20", "a: b", "two\r\nlines", "null", "#", "é"],
      "others": [.null, true, -3, .number(0.5), .number(2.5e-7), [], [:], [[1], ["n": [2]]]],
      "<<": ["10": "x"],
    ]
    for text in [
      value.yaml, value.flow, value.json, try #require(YAMLWriter.text(of: YAMLNode(value))),
    ] {
      #expect(try Self.node(text).value == value, "\(text)")
    }
  }
}
