// SPDX-License-Identifier: Apache-2.0

import EKSDiagnosis
import Essentials
import Facts
import TestTraits
import Testing
import Values

@testable import Resources

/// A host's output must not crash Kubewright or control the operator's terminal.
@Suite(.slow) struct HostOutputTests {
  @Test("a probe gives printable facts that can be stored, or an error")
  func probe() async throws {
    try await Self.fuzzer("probe", [HostOutputs.probe]).run { input in
      func parse(_ text: String) throws -> ProbeResult? {
        try unlessRefused { try Probe.parse(text, asked: 1000, answered: 1000) }
      }
      guard let result = try parse(input.text) else { return false }
      let facts = result.facts
      try demand(Self.texts(in: facts).allSatisfy(\.isPrintable), "facts are printable")
      try demand(
        [facts.cpus, facts.clockSkewSeconds].allSatisfy { $0.magnitude < 1 << 48 },
        "numbers are small enough to calculate with"
      )
      let stored = try JSONEncoder().encode(facts)
      try demand(
        try JSONDecoder().decode(HostFacts.self, from: stored) == facts,
        "stored facts are the same"
      )
      try demand(try parse("Welcome\nend\n" + input.text) == result, "a banner changes nothing")
      return true
    }
  }

  @Test("a manifest survives a round trip, and its paths cannot leave their directories")
  func manifest() async throws {
    try await Self.fuzzer("manifest", [HostOutputs.manifest]).run { input in
      guard let manifest = try unlessRefused({ try Manifest.parse(input.text) }),
        !manifest.cluster.isEmpty
      else { return false }
      let lines = [Manifest.header(cluster: manifest.cluster)] + manifest.entries.map(\.line)
      try demand(lines.allSatisfy(\.isPrintable), "written lines are printable")
      try demand(
        try Manifest.parse(lines.joined(separator: "\n")) == manifest,
        "the written manifest is the same"
      )
      for entry in manifest.entries where entry.id.kind == File.kind {
        let path = entry.id.name.bytes + "/".bytes
        try demand(
          path.starts(with: "/".utf8) && !path.contains("/../".bytes),
          "paths are absolute"
        )
      }
      return true
    }
  }

  @Test("observations are complete and no larger than the report, or an error")
  func observations() async throws {
    try await Self.fuzzer("observations", [HostOutputs.observations]).run { input in
      func parse(_ bytes: some Collection<UInt8>) throws -> [ResourceID: Observation]? {
        try unlessRefused {
          try HostScript.parse(observations: String(decoding: bytes, as: UTF8.self))
        }
      }
      guard let found = try parse(input.bytes) else { return false }
      let size = found.values.reduce(0) { $0 + ($1.content?.count ?? 0) + $1.attributes.count }
      try demand(size < input.bytes.count, "the observations are smaller than the report")
      let end = input.bytes.lastIndex { $0 != 0x0a } ?? 0
      for length in [end, end / 2] {
        try demand(try parse(input.bytes[..<length]) == nil, "a truncated report is refused")
      }
      return true
    }
  }

  @Test("a step's event is printable, and survives a round trip")
  func steps() async throws {
    try await Self.fuzzer("steps", HostOutputs.steps).run { input in
      guard let event = HostScript.parse(resultLine: input.text) else { return false }
      let lines = event.log + [event.message]
      try demand(lines.allSatisfy(\.isPrintable), "the message and the log are printable")
      let said = lines.joined(separator: "\n").hex
      try demand(
        HostScript.parse(resultLine: "kubewright-step \(event.phase) \(event.id.token) \(said)")
          == event,
        "the written event is the same"
      )
      return true
    }
  }

  @Test("the evidence of a join and its diagnosis are printable and short")
  func join() async throws {
    let expected = JoinExpectations(
      host: "worker",
      probe: JoinProbe(
        cluster: "prod",
        endpoint: "https://ABC.gr7.us-west-2.eks.amazonaws.com",
        authorityPath: "/ca.crt",
        credentialCommand: ["kubewright"],
        nodeName: "worker",
        runtimeUnit: "containerd.service"
      ),
      region: "us-west-2",
      clock: 1_440_938_160
    )
    try await Self.fuzzer("join", HostOutputs.joins).run { input in
      guard let evidence = try unlessRefused({ try JoinEvidence.parse(input.text) }) else {
        return false
      }
      let texts = Self.texts(in: evidence)
      try demand(texts.allSatisfy(\.isPrintable), "the evidence is printable")
      // A character becomes at most two escapes of six bytes.
      try demand(texts.allSatisfy { $0.utf8.count <= 12_000 }, "texts are cut off")
      let lines = JoinDiagnosis.findings(evidence, expected).flatMap { $0.description.byteLines }
      try demand(lines.allSatisfy(\.isPrintable), "the diagnosis is printable")
      return true
    }
  }

  private static func fuzzer(_ name: String, _ corpus: [String]) -> Fuzzer {
    let words = corpus.flatMap { $0.split { $0.isWhitespace || $0 == "`" }.map(String.init) }
    return Fuzzer(
      name: name,
      corpus: corpus.map(\.bytes),
      words: words + ["%", "%2e", "%00", "%1b", "/..", "/", ".", "=", "`"],
      finish: withHex
    )
  }

  /// Encodes what stands between backticks as hosts do, so that mutations reach the encoded text.
  private static func withHex(_ bytes: [UInt8]) -> [UInt8] {
    bytes.split(separator: UInt8(ascii: "`"), omittingEmptySubsequences: false).enumerated()
      .flatMap { $0.offset.isMultiple(of: 2) ? Array($0.element) : Hex.encode($0.element).bytes }
  }

  /// Returns all strings in a value, so that new properties are checked too.
  private static func texts(in value: Any) -> [String] {
    if let text = value as? String { return [text] }
    return Mirror(reflecting: value).children.flatMap { texts(in: $0.value) }
  }
}
