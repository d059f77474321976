// SPDX-License-Identifier: Apache-2.0

import Essentials
import Manifests
import TestSupport
import Testing
import Values

/// Files that kubectl reads, with the values that it finds in them.
@Suite struct KubectlTests {
  struct Case: Sendable, CustomTestStringConvertible {
    let bytes: [UInt8]
    /// The field `v` of each object.
    let values: [JSONValue]
    var testDescription: String { String(decoding: bytes, as: UTF8.self).debugDescription }

    init(_ bytes: some Sequence<UInt8>, _ values: JSONValue...) {
      self.bytes = Array(bytes)
      self.values = values
    }

    init(v text: String, _ value: JSONValue) { self.init(yaml(text).utf8, value) }
  }

  private static let head = "apiVersion: v1\nkind: A\nmetadata: {name: a}\n"
  private static func yaml(_ value: String) -> String { "\(head)v: \(value)\n" }
  private static func json(_ value: String) -> String {
    #"{"apiVersion": "v1", "kind": "A", "metadata": {"name": "a"}, "v": \#(value)}"#
  }

  private static let scalars: [Case] = [
    Case(v: "[+1, -0, 0644, 0o17, 0O17, 0X1f, 0B11, -0x1f]", [1, 0, 420, 15, 15, 31, 3, -31]),
    Case(v: "[089, 1_000, 1_, 0x_1, 0_8, 1e3, 1.e3, 5.]", [89, 1000, 1, 1, 8, 1000, 1000, 5]),
    Case(v: "[--1, +-1, 0x-1, _1, ._5, 1e, .]", ["--1", "+-1", "0x-1", "_1", "._5", "1e", "."]),
    Case(v: "[1e400, 0x1p3, 2026-01-01, 1Gi]", ["1e400", "0x1p3", "2026-01-01", "1Gi"]),
    Case(v: "[y, N, On, no, yEs, nULL, ~]", [true, false, true, false, "yEs", "nULL", .null]),
    Case(
      v: "[!!int '1', !!bool 'yes', !!str 1, !own 1, !!binary aGk=]",
      [1, true, "1", "1", "hi"]
    ),
    Case(v: "a\u{FFFD}\u{FEFF}\u{A0}b", "a\u{FFFD}\u{FEFF}\u{A0}b"),
  ]

  private static let keys: [Case] = [
    Case(
      v: "{yes: a, 'on': b, 0x10: c, 1.50: d, 1e3: e, 53: f}",
      ["true": "a", "on": "b", "16": "c", "1.5": "d", "1000": "e", "53": "f"]
    ),
    Case(v: "{a: 1, a: 2}", ["a": 2]),
    Case(v: "{<<: {a: 2}, a: 1}", ["a": 1]),
    Case(v: "{a: 1, <<: {a: 2}}", ["a": 2]),
    Case(v: "{<<: {a: 2, c: 1}, <<: {a: 3}}", ["a": 3, "c": 1]),
    Case(v: "{<<: [{a: 2}, {a: 3}]}", ["a": 2]),
    Case(v: "{'<<': {a: 1}}", ["<<": ["a": 1]]),
    Case(v: "{&k a: 1, b: {*k : 2}}", ["a": 1, "b": ["a": 2]]),
  ]

  private static let files: [Case] = {
    let utf16 = ("\u{FEFF}" + yaml("é😀").replacing("\n", with: "\r\n")).utf16
    let littleEndian: [UInt8] = utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let bigEndian: [UInt8] = utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    let latin1: [UInt8] = Array(yaml("1").utf8) + [0x23, 0xE9]
    return [
      Case(littleEndian, "é😀"), Case(bigEndian, "é😀"), Case(latin1, 1),
      Case("\u{FEFF}\(yaml("1"))---\n\u{FEFF}\(yaml("2"))".utf8, 1, 2),
      Case("---\n---\n\(yaml("1"))---# two\n\(yaml("2"))...\n---\nnull\n---".utf8, 1, 2),
      Case("\(head)v: |\n  no line break".utf8, "no line break\n"),
      Case("\(head)v: |\r\n  a\r\n  b\r\n".utf8, "a\nb\n"),
      Case("apiVersion: v1\nkind: A\nmetadata: {name: a@b, namespace: }\nv: 1".utf8, 1),
    ]
  }()

  private static let longKey = String(repeating: "k", count: 1100)

  private static let jsonAndLists: [Case] = [
    Case("\t\(json("1"))\(json("2"))\r\n \(json("3"))\n".utf8, 1, 2, 3),
    Case("\(json("1"))\n---\n\(yaml("2"))".utf8, 1, 2),
    Case(json(#""\ud83d\ude00\/\ud83d \\ud83d}""#).utf8, "😀/\u{FFFD} \\ud83d}"),
    Case(json("\"a\u{7F}\u{2028} b\"").utf8, "a\u{7F}\u{2028} b"),
    Case(json(#"{"<<": {"a": 1}, "b": 1, "b": 1E2}"#).utf8, ["<<": ["a": 1], "b": 100]),
    Case(json("{\"\(longKey)\": 1, \"a\"\n: 2}").utf8, .object([longKey: 1, "a": 2])),
    Case("kind: List\nitems: [\(json("1")), \(json("2"))]".utf8, 1, 2),
    Case("apiVersion: v1\nkind: AList\nitems: [{metadata: {name: a}, v: 1}]".utf8, 1),
    Case("\(head)items: [\(json("1"))]".utf8, 1),
    Case("apiVersion: v1\nkind: List\nitems:\n---\n\(yaml("1"))".utf8, 1),
  ]

  private static let cases = scalars + keys + files + jsonAndLists

  /// A directory with the binaries of a release of Kubernetes.
  private static let binaries = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"]

  @Test(arguments: cases)
  func readsAlike(example: Case) {
    let found = ManifestReader.read(text: UserText.string(example.bytes), file: "a.yaml")
    #expect(found.faults == [])
    #expect(found.objects.map { $0.content["v"] } == example.values)
    #expect(found.objects.allSatisfy { $0.kind == "A" && $0.namespace == nil })
  }

  @Test(.enabled(if: binaries != nil), arguments: cases)
  func kubectlFindsTheseValues(example: Case) async throws {
    let scratch = try Scratch()
    let result = try await Command.run(
      "\(Self.binaries ?? "")/kubectl",
      "--kubeconfig=/dev/null",
      "annotate",
      "--local",
      "-f",
      try scratch.write(example.bytes, to: "a.yaml"),
      "a=b",
      #"-o=jsonpath={@}{"\n"}"#
    )
    #expect(result.exitCode == 0, "\(result.error)")
    let objects = result.output.split(separator: "\n").map { JSONValue.parse(Array($0.utf8)) }
    #expect(objects.map { $0?["v"] } == example.values)
    withExtendedLifetime(scratch) {}
  }
}
