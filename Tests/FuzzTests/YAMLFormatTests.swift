// SPDX-License-Identifier: Apache-2.0

import Manifests
import TestTraits
import Testing
import Values
import YAML

@Suite(.needsPackages) struct YAMLFormatTests {
  private static let corpus = [
    """
    # a comment
    apiVersion: v1
    metadata: {name: a, labels: &labels {app: "web\\t\\u00e9", tier: 'it''s'}}
    spec:
      selector: *labels
      ports: [80, 0x50, 0644, 1e3, -1_000, yes, ~]
      hosts:
        - name: !!str 1
          script: |
            one
             two
        - &second
          text: >-
            folded
            é
        - *second

    """,
    "%YAML 1.1\n---\na: &a [1, 2]\nb: &b [*a, *a]\nc: [*b, *b]\n...\n---\n- ? k\n  : v\n-\n",
    "base: &base {a: 1, b: 2}\nmore:\n  <<: [*base, {c: 3}]\n  b: 4\n",
  ]

  private static let words = [
    "- ", ": ", "? ", "[", "]", "{", "}", ",", "&a ", "*a", "*b", "<<: ", "!", "!!str ", "|",
    ">", "|+2", "\"", "'", "\\", "\\0", "\\x85", "#", "---\n", "...\n", "\n  ", "null", "0x-",
  ]

  @Test("YAML has the nodes that PyYAML finds, and survives a round trip")
  func yaml() async throws {
    let fuzzer = Fuzzer(
      name: "yaml",
      corpus: Self.corpus.map(\.bytes),
      words: Self.words,
      hasReference: true
    )
    try await fuzzer.run { input in
      let documents: [YAMLNode]
      do {
        documents = try Self.documents(input.text)
      } catch let fault as YAMLError {
        let message = fault.diagnostic.description
        try demand(message.isPrintable, "an error has no control characters")
        try demand(message.utf8.count < 2000, "an error is short")
        return false
      }
      try input.reference.demandSame(as: Reference.list(documents.map(Self.content)))
      for root in documents where root.text == nil {
        let again = YAMLWriter.text(of: root).flatMap { try? Self.documents($0) }
        try demand(
          again?.map(Self.content) == [Self.content(of: root)],
          "the written document has the same content"
        )
      }
      return true
    }
  }

  @Test("the objects of a manifest are the same when they are read again as JSON")
  func objects() async throws {
    let corpus = [
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: &meta {name: a, namespace: b}
      data: {<<: *meta, yes: "\\u00e9", 0x10: !!binary YQ==, n: [0644, 1e3, -1_000, on, ~]}
      ---
      apiVersion: v1
      kind: List
      items:
      - {apiVersion: apps/v1, kind: Deployment, metadata: {name: c}}

      """,
      #"""
      {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}, "b": "\ud83d\ude00\/"}
      {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "c"}, "d": [1.5e3, null, true]}
      """#,
    ]
    try await Fuzzer(name: "objects", corpus: corpus.map(\.bytes), words: Self.words).run { input in
      let (objects, faults) = ManifestReader.read(text: input.text, file: "file")
      try demand(faults.allSatisfy(\.description.isPrintable), "an error has no control characters")
      for object in objects {
        let json = String(decoding: object.content.encoded, as: UTF8.self)
        let again = ManifestReader.read(text: TerminalText.escape(json), file: "file").objects
        try demand(again.map(\.content) == [object.content], "its JSON has the same content")
      }
      return faults.isEmpty && !objects.isEmpty
    }
  }

  private static func documents(_ text: String) throws -> [YAMLNode] {
    var reader = try YAMLReader(text, file: "file")
    var documents: [YAMLNode] = []
    while let root = try reader.next() { documents.append(root) }
    return documents
  }

  private static func content(of node: YAMLNode) -> String {
    switch node.content {
    case .scalar(let scalar):
      // The conversion to a value must not crash either.
      _ = (scalar.kind, PlainScalar.value(scalar.text))
      return "'\(scalar.text.hex)"
    case .sequence(let items): return Reference.list(items.map(content))
    case .mapping(let entries):
      return Reference.list(
        entries.map { Reference.list(["'\($0.key.hex)", content(of: $0.value)]) }
      )
    }
  }
}
