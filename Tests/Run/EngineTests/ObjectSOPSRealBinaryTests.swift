// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Platform

/// Encrypted values and manifests, with the real sops, Helm and API server.
@Suite(.enabled(if: RealSOPS.isPresent, "KUBEWRIGHT_PROGRAMS has no sops"))
struct ObjectSOPSRealBinaryTests {
  private static let template = """
    {{ if eq .Values.word "fatal" }}{{ fail (upper .Values.word) }}{{ end }}
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: app, labels: {word: {{ quote .Values.word }} }}
    data:
      loud: {{ upper .Values.word | quote }}
      sum: {{ sha1sum .Values.word | trunc 8 | quote }}
      merged: {{ toJson .Values.merged | quote }}
      color: {{ .Values.color }}
    """

  @Test func noPlanOrErrorShowsADecryptedValue() async throws {
    let sops = try await RealSOPS()
    try await RealAPIServer.with { api in
      try await SOPS.$environment.withValue(sops.environment) {
        try await Self.life(ChartCluster(api), sops)
      }
    }
  }

  private static func life(_ cluster: ChartCluster, _ sops: RealSOPS) async throws {
    let directory = cluster.scratch
    try directory.write("{apiVersion: v2, name: app, version: 1.0.0}", to: "app/Chart.yaml")
    try directory.write(template, to: "app/templates/a.yaml")
    try directory.write("{word: open, color: red, merged: {a: 1, b: [1], c: {d: 1}}}", to: "1")
    try directory.write("{color: blue, merged: {b: [2], c: {e: 2}}}", to: "2")
    let files = ["1", "2", "3"].map { "\(directory.path)/\($0)" }
    let charts = [ChartSpec(name: "app", chart: "\(directory.path)/app", values: files)]
    func encrypt(_ word: String) async throws {
      try directory.write(try await sops.encrypt("word: \(word)".utf8, as: "yaml"), to: "3")
    }
    func check(shows wanted: String, hides words: String...) async {
      var text = ""
      do { text = try await cluster.plan(charts).compactMap(\.diff).joined() } catch {
        text = "\(error)".replacing(directory.path, with: "")
      }
      #expect(text.contains(wanted), "\(text)")
      for word in words { #expect(!text.lowercased().contains(word), "\(text)") }
    }
    try await encrypt("zqx")
    await check(shows: "color: blue", hides: "zqx", "35637571")
    try await cluster.up(charts)
    #expect(try sops.starts == 1)
    let data = try await cluster.api.get("/api/v1/namespaces/default/configmaps/app")?["data"]
    #expect(data?["loud"] == "ZQX")
    #expect(data?["merged"] == #"{"a":1,"b":[2],"c":{"d":1,"e":2}}"#)
    try await encrypt("zqx")
    #expect(try await cluster.plan(charts) == [])
    try await encrypt("second")
    await check(shows: "(encrypted, changed)", hides: "zqx", "second")
    try await encrypt("fatal")
    await check(shows: "templates/a.yaml:1", hides: "fatal")
    try await encrypt("q!z")
    await check(shows: "metadata.labels", hides: "q!z")
    try await encrypt("$(kubewright.hunter2)")
    await check(shows: "/3:1:", hides: "hunter2")
    try directory.write("", to: "3")
    await check(shows: "word: open", hides: "zqx", "35637571")
  }

  @Test(arguments: [
    ("Widget", "", true), ("SopsSecret", "", false),
    ("Widget", "kubewright/keep-encrypted: 'true'", false),
  ])
  func aManifestIsDecryptedUnlessAnOperatorDoesIt(
    kind: String,
    annotation: String,
    isDecrypted: Bool
  ) async throws {
    let sops = try await RealSOPS()
    let clear = """
      apiVersion: a.example/v1
      kind: \(kind)
      metadata: {name: a, annotations: {\(annotation)}}
      spec: {word: zqx, color: blue}
      """
    let text = try await sops.encrypt(clear.utf8, as: "yaml", "--encrypted-regex", "^word$")
    let found = try SOPS.$environment.withValue(sops.environment) {
      try ManifestFiles.parse(Array(text.utf8), file: "a.yaml").objects
    }
    let object = try #require(found.first)
    #expect((object.content["spec"]?["word"]?.string == "zqx") == isDecrypted)
    #expect(try sops.starts == (isDecrypted ? 1 : 0))
    let shown = ObjectText.shown(object, from: nil, to: object.content).new
    #expect(shown.contains("color: blue") && shown.contains("word: (encrypted)") == isDecrypted)
  }
}
