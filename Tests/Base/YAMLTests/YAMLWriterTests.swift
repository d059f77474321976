// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing
import Values
import YAML

@Suite struct YAMLWriterTests {
  private static let pieces = [
    "a", "é", "😀", " ", "\n", "\t", ":", ": ", " #", "- ", "'", "\"", "\\", "{", "]", "*", "&", "!",
    "%", "@",
    "null", "~", "yes", "0644", "1e3", ".inf", "---", "\u{85}", "\u{2028}",
  ]

  @Test(arguments: UInt64(0)..<40)
  func whatIsWrittenIsReadAgain(seed: UInt64) throws {
    var generator = SeededGenerator(seed: seed)
    let node = Self.node(levels: 4, &generator)
    let text = try #require(YAMLWriter.text(of: node))
    #expect(text.utf8.allSatisfy { $0 < 0x80 })
    let again = try #require(try YAMLReader.document(text, file: "a"), "\(text)")
    #expect(Self.plain(again) == Self.plain(node), "\(text)")
  }

  private static func node(levels: Int, _ generator: inout SeededGenerator) -> YAMLNode {
    let count = Int.random(in: 0...4, using: &generator)
    switch Int.random(in: 0...(levels == 0 ? 0 : 2), using: &generator) {
    case 0:
      let text = (0..<count).map { _ in pieces.randomElement(using: &generator) ?? "" }.joined()
      if Bool.random(using: &generator) { return .text(text) }
      let styles: [YAMLScalar.Style] = [.singleQuoted, .doubleQuoted, .literal, .folded]
      let style = styles.randomElement(using: &generator) ?? .literal
      return YAMLNode(content: .scalar(YAMLScalar(text, style)))
    case 1:
      var list = YAMLNode(
        content: .sequence((0..<count).map { _ in node(levels: levels - 1, &generator) })
      )
      list.isFlow = Bool.random(using: &generator)
      return list
    default:
      var mapping = YAMLNode(content: .mapping([]))
      for number in 0..<count {
        let key = (pieces.randomElement(using: &generator) ?? "") + String(number)
        mapping[key] = node(levels: levels - 1, &generator)
      }
      mapping.isFlow = Bool.random(using: &generator)
      return mapping
    }
  }

  /// The values without styles and positions.
  private static func plain(_ node: YAMLNode) -> JSONValue {
    switch node.content {
    case .scalar(let scalar):
      scalar.isPlain ? PlainScalar.value(scalar.text) : .string(scalar.text)
    case .sequence(let items): .array(items.map(plain))
    case .mapping(let entries):
      .array(entries.map { .array([.string($0.key), plain($0.value)]) })
    }
  }
}
