// SPDX-License-Identifier: Apache-2.0

import Testing
import Values
import YAML

@Suite struct YAMLReaderTests {
  private func fault(_ text: String) -> String? {
    do throws(YAMLError) {
      var reader = try YAMLReader(text, file: "a")
      while try reader.next() != nil {}
      return nil
    } catch {
      return error.diagnostic.description
    }
  }

  @Test func readsDocumentsWithPositions() throws {
    var reader = try YAMLReader("\u{FEFF}a: [1, 'é', é]\r\n---\nb:\n  - c\n", file: "a")
    let first = try #require(try reader.next())
    #expect(first.position.description == "a:1:1")
    #expect(first["a"]?.isFlow == true)
    #expect(first["a"]?.items.map(\.text) == ["1", "é", "é"])
    #expect(first["a"]?.items.map(\.position.column) == [5, 8, 13])
    let second = try #require(try reader.next())
    #expect(second["b"]?.items.first?.position.description == "a:4:5")
    #expect(try reader.next() == nil)
    #expect(try reader.next() == nil)
  }

  @Test func anAliasRepeatsWhatItsAnchorHas() throws {
    let text = "&k key: &a [&b {c: d}, *b]\nsame: *a\nname: *k\nlater: &b 1\nnow: *b\n"
    let root = try #require(try YAMLReader.document(text, file: "a"))
    #expect(root["same"]?.items.map { $0["c"]?.text } == ["d", "d"])
    #expect(root["same"]?.position.line == 2)
    #expect(root["name"]?.text == "key")
    #expect(root["now"]?.text == "1")
    #expect(fault("a: &a 1\n---\nb: *a\n")?.contains("there is no anchor with this name") == true)
    #expect(fault("a: &a [*a]\n")?.contains("there is no anchor with this name") == true)
  }

  @Test func aFewLinesCannotTakeAllMemory() {
    var wide = "a0: &a0 [x, x]\n"
    var deep = wide
    for level in 1...99 {
      wide += "a\(level): &a\(level) [*a\(level - 1), *a\(level - 1)]\n"
      deep += "a\(level): &a\(level) [*a\(level - 1)]\n"
    }
    #expect(
      fault(wide)?.hasSuffix("expand to more than 1,000,000 keys and values (docs/limits.md)")
        == true
    )
    #expect(fault(deep) == "a:100:12: error: is nested more than 100 levels deep (docs/limits.md)")
  }

  @Test func aliasesOfALongTextAreLimitedInBytes() {
    let text = "a: &a \(String(repeating: "x", count: 500_000))\nb:\n"
    #expect(fault(text + String(repeating: "- *a\n", count: 60)) == nil)
    #expect(
      fault(text + String(repeating: "- *a\n", count: 20_000))
        == "a:70:3: error: the aliases up to here expand to more than 32 MiB (docs/limits.md)"
    )
    #expect(fault("%TAG ! tag:long\n---\na: !b c\n")?.contains("tag directives") == true)
  }

  @Test func valuesAndAnchorsAreLimited() {
    let values = String(repeating: "- 1\n", count: Limit.values.most)
    #expect(
      fault(values)?.hasPrefix("a:1000000:3: error: the file has more than 1,000,000") == true
    )
    let anchors = (0...Limit.anchors.most).map { "- &a\($0) 1\n" }.joined()
    #expect(fault(anchors)?.hasPrefix("a:100001:3: error: the file has more than 100,000") == true)
  }

  @Test(arguments: [("[", 101), ("[", 5000), ("- ", 101), ("- ", 5000), ("{a: ", 5000)])
  func nestingIsLimited(level: String, count: Int) {
    let found = fault(String(repeating: level, count: count))
    #expect(found?.contains("is nested more than 100 levels deep") == true)
  }

  @Test(arguments: [
    ("{<<: {a: 1, b: 1}, a: 2}", ["a": "2", "b": "1"]),
    ("{a: 2, <<: {a: 1, b: 1}}", ["a": "2", "b": "1"]),
    ("{<<: [{a: 1}, {a: 2, b: 2}]}", ["a": "1", "b": "2"]),
    ("{<<: {<<: {a: 1}, b: 2}}", ["a": "1", "b": "2"]),
    ("{'<<': a}", ["<<": "a"]),
    ("---\n---\na: 1\n---\n# the end\n---", ["a": "1"]),
    ("---\n\u{FEFF}a: 1 # B\u{FFFD}ro\u{A0}2\nb: 2\u{A0}m", ["a": "1", "b": "2\u{A0}m"]),
  ])
  func readsMergeKeysAndSkipsEmptyDocuments(text: String, expected: [String: String]) throws {
    let root = try #require(try YAMLReader.document(text, file: "a"))
    #expect(root.entries.map(\.key).sorted() == expected.keys.sorted())
    for (key, value) in expected { #expect(root[key]?.text == value) }
  }

  @Test(arguments: [
    ("<<: 1", "a:1:5: error: '<<' merges mappings, as in '<<: *base', not a number"),
    ("a: {{ .Values.a }}", "a:1:5: error: a key must be plain text: if '{{' begins a template"),
    ("```yaml\na: b\n```\n", "a:1:1: error: '```' is Markdown"),
    ("a: [b", "a:1:6: error: is not YAML: did not find expected ',' or ']'"),
    ("a: 1\nb:\u{A0}2\nc: 3\n", "a:2:3: error: U+00A0 is a no-break space"),
  ])
  func namesTheCause(text: String, start: String) {
    #expect(fault(text)?.prefix(start.count) == start[...])
  }

  @Test func aKeyIsGivenOnce() throws {
    let text = "a: 1\nb: {c: 1, c: 2}\n"
    #expect(fault(text) == "a:2:11: error: the key 'c' is given twice")
    let kept = try YAMLReader.document(text, file: "a", keepsDuplicates: true)
    #expect(kept?["b"]?.entries.map(\.value.text) == ["1", "2"])
  }
}
