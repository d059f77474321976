// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Manifests

@Suite struct ManifestReaderTests {
  private func read(_ text: String) -> (objects: [APIObject], faults: [String]) {
    let result = ManifestReader.read(text: text, file: "a.yaml")
    return (result.objects, result.faults.map(\.description))
  }

  @Test func readsDocumentsAndListsInOrder() {
    let (objects, faults) = read(
      """
      # a comment
      ---
      apiVersion: v1
      kind: Namespace
      metadata: {name: one}
      ---
      ---
      apiVersion: v1
      kind: List
      items:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: two, namespace: one}
          spec:
            replicas: 3
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: three}}
      """
    )
    #expect(faults == [])
    #expect(
      objects.map(\.title) == ["namespace/one", "deployment/two -n one", "configmap/three"]
    )
    #expect(objects[1].groupKind.description == "Deployment.apps")
    #expect(objects[1].content["spec"]?["replicas"] == 3)
    #expect(objects[1].text?.position(of: "spec.replicas") == "a.yaml:15")
    #expect(objects[1].text?.position(of: "spec.replicas.none[3]") == "a.yaml:15")
    #expect(objects[1].text?.position(of: "nothing") == "a.yaml:11")
  }

  @Test func findsTheLinesOfKeysWithDotsAndOfJSON() {
    let head = #"{"apiVersion": "v1", "kind": "A","#
    let (objects, _) = read(
      """
      \(head) "metadata": {"name": "a"}}\(head)
      "metadata": {"name": "b"}}
        \(head) "metadata": {"name": "c"},
      "a": {"b": 1},
      "a.b": [1,
      {"c": 2}]}
      """
    )
    #expect(
      objects.map { $0.text?.position(of: "metadata") } == ["a.yaml:1", "a.yaml:2", "a.yaml:3"]
    )
    #expect(objects.last?.text?.position(of: "a.b[1].c") == "a.yaml:6")
  }

  @Test(arguments: [
    ("kustomization.yaml", "resources: [a.yaml]", true),
    ("a.yaml", "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization", true),
    (
      "kustomization.yaml",
      "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: a}}",
      false
    ),
  ])
  func saysThatKustomizeIsNotRun(file: String, text: String, isRefused: Bool) {
    let faults = ManifestReader.read(text: text, file: "apps/\(file)").faults
    #expect(faults.map { $0.message.contains("`kubectl kustomize") } == (isRefused ? [true] : []))
  }

  @Test func aCustomResourceKeepsItsOwnItems() {
    let text = "{apiVersion: a.example/v1, kind: AllowList, metadata: {name: a}, items: [1]}"
    #expect(read(text).objects.map { $0.content["items"] } == [[1]])
  }

  @Test func readsJSON() {
    let text =
      #"{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}, "data": {"b": "Yw=="}}"#
    #expect(read(text).objects.first?.content["data"]?["b"] == "Yw==")
  }

  @Test(arguments: [
    ("kind: A\nmetadata: {name: a}", ["a.yaml:1:1: error: apiVersion: is missing"]),
    (
      "apiVersion: v1\nkind: A\nmetadata:\n  name: a/../b",
      ["a.yaml:4:1: error: metadata.name: is not a valid name"]
    ),
    (
      "apiVersion: v1\nkind: A\nmetadata: {generateName: a-}",
      [
        "a.yaml:3:1: error: metadata.name: is missing; generateName is not supported"
      ]
    ),
    (
      "apiVersion: v1\nkind: A\nmetadata: {name: a, namespace: 3}",
      ["a.yaml:3:1: error: metadata.namespace: is not a valid namespace"]
    ),
    (
      "just text",
      [
        "a.yaml:1:1: error: is not a Kubernetes object: it needs apiVersion, kind, metadata.name"
      ]
    ),
    (
      "apiVersion: v1\nkind: [\n",
      [
        "a.yaml:3:1: error: is not YAML: did not find expected node content, while parsing a flow node that begins at line 3"
      ]
    ),
    (
      "apiVersion: v1\nkind: A\nmetadata:\n\u{A0}\u{A0}name: a",
      [
        "a.yaml:4:1: error: U+00A0 is a no-break space: replace it with a normal space",
        "a.yaml:3:1: error: metadata.name: is missing",
      ]
    ),
  ])
  func reportsErrorsWithTheirLine(text: String, expected: [String]) {
    #expect(read(text).faults == expected)
  }

  /// The values are those of `kubectl create --dry-run=client -o json`.
  @Test(
    arguments: [
      ("1", .number(1)), ("-2", .number(-2)), ("0644", .number(420)), ("0x10", .number(16)),
      ("1e3", .number(1000)), ("1_000", .number(1000)), ("1.5", .number(1.5)), ("~", .null),
      ("yes", .bool(true)), ("Off", .bool(false)), ("100m", .string("100m")),
      ("1Gi", .string("1Gi")), ("9007199254740993", .largeInteger(9_007_199_254_740_993)),
      ("10:30", .string("10:30")), ("2026-01-01", .string("2026-01-01")),
      ("1.2.3", .string("1.2.3")),
      ("'1'", .string("1")), ("!!str 1", .string("1")), ("\"yes\"", .string("yes")),
      (".inf", .string(".inf")), ("0x", .string("0x")), ("-", .array([.null])),
    ] as [(String, JSONValue)]
  )
  func readsScalarsLikeKubectl(text: String, value: JSONValue) {
    let object = read(
      "apiVersion: v1\nkind: A\nmetadata: {name: a}\nvalue:\n  \(text)"
    ).objects.first
    #expect(object?.content["value"] == value)
  }

  @Test func resolvesAnchorsAndMergeKeys() {
    let object = read(
      """
      apiVersion: v1
      kind: A
      metadata: {name: a}
      base: &base {one: 1, two: 2}
      own:
        <<: *base
        two: 3
      """
    ).objects.first
    #expect(object?.content["own"] == ["one": 1, "two": 3])
  }

  @Test func limitsTheGrowthByAliases() {
    var text =
      "apiVersion: v1\nkind: A\nmetadata: {name: a}\na0: &a0 [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]\n"
    for level in 1...8 {
      let items = Array(repeating: "*a\(level - 1)", count: 10).joined(separator: ", ")
      text += "a\(level): &a\(level) [\(items)]\n"
    }
    let (objects, faults) = read(text)
    #expect(objects.isEmpty)
    #expect(faults.first?.contains("expand to more than") == true)
  }
}
