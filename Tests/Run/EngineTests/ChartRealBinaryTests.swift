// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Essentials
import Manifests
import Planner
import Platform
import Spec
import TestSupport
import Testing
import Values

/// The life of the chart in Tests/Charts/shop, with the real Helm and a real API server.
@Suite(
  .enabled(
    if: RealAPIServer.directory.map { access("\($0)/helm", X_OK) == 0 } == true,
    "KUBEWRIGHT_PROGRAMS has no helm, API server and etcd"
  )
)
struct ChartRealBinaryTests {
  @Test func aChartIsInstalledUpgradedAndRemoved() async throws {
    try await RealAPIServer.with { api in
      try await Shop(api).getsValuesThatFillHelmsBuffer()
      let shop = try Shop(api)
      let password = try await shop.installs()
      try await shop.upgrades(keeping: password)
      try await shop.reportsMistakes()
      try await shop.finishesOrUndoesAnUpgrade()
      try await shop.keepsSecretsForItsVolume(password)
      try await shop.leaves()
      try await shop.givesAManifestItsAccount()
      try await shop.waitsForTheKindsOfAnEarlierChart()
      try await shop.takesOverFromHelm()
    }
  }
}

private struct Shop {
  let cluster: ChartCluster
  let chart: ChartSpec
  /// A manifest of the kind that the chart defines.
  let shelf = ManifestReader.read(
    text: "{apiVersion: shop.example/v1, kind: Shelf, metadata: {name: mine}}",
    file: "m.yaml"
  ).objects

  init(_ api: KubernetesAPI) throws {
    cluster = try ChartCluster(api)
    let directory = cluster.scratch.path
    let source = URL(filePath: #filePath).appending(path: "../../../Charts/shop").standardized.path
    try FileManager.default.copyItem(atPath: source, toPath: "\(directory)/shop")
    chart = ChartSpec(
      name: "shop",
      namespace: "shop",
      chart: "\(directory)/shop",
      values: ["\(directory)/v"]
    )
    try write("", to: "v")
  }

  private func write(_ text: String, to file: String) throws {
    try cluster.scratch.write(text, to: file)
  }

  private func live(_ name: String, group: String = "/api/v1") async throws -> JSONValue? {
    try await cluster.api.get("\(group)/namespaces/shop/\(name)")
  }

  private func secret(_ key: String) async throws -> String {
    let text = try #require(try await live("secrets/shop")?["data"]?[key]?.string)
    return String(decoding: try #require(Data(base64Encoded: text)), as: UTF8.self)
  }

  private func jobs() async throws -> [String] {
    try await live("jobs", group: "/apis/batch/v1")?["items"]?.array
      .compactMap { $0["metadata"]?["name"]?.string } ?? []
  }

  func getsValuesThatFillHelmsBuffer() async throws {
    let filler = String(repeating: "x", count: 4096 - #"{"extra":true,"filler":""}"#.count)
    try write("extra: true\nfiller: \(filler)\n", to: "v")
    #expect(try await cluster.plan([chart]).map(\.name).contains("configmap/extra -n shop"))
  }

  func installs() async throws -> String {
    let plan = try await cluster.plan([chart], beside: shelf)
    #expect(
      plan.map(\.name) == [
        "configmap/kubewright -n kube-system", "namespace/shop", "chart/shop -n shop",
        "customresourcedefinition/shelves.shop.example", "job/b-backup -n shop",
        "secret/first-key -n shop", "secret/shop -n shop", "configmap/receipts -n shop",
        "service/shop -n shop", "deployment/shop -n shop", "shelf/shop", "job/announce -n shop",
        "shelf/mine",
      ]
    )
    #expect(try await cluster.up([chart], beside: shelf) == ["b-backup", "shop", "announce"])
    #expect(try cluster.helmStarts == 4)
    #expect(try await jobs() == ["b-backup"])
    let data = try await live("configmaps/receipts")?["data"]
    #expect(data == ["operation": "install", "sawSecret": "true"])
    try write("# A comment changes nothing.\n", to: "v")
    #expect(try await cluster.plan([chart], beside: shelf) == [])
    return try await secret("password")
  }

  func upgrades(keeping password: String) async throws {
    try write("database: db-2\nextra: true\n", to: "v")
    let definition = try cluster.scratch.text(of: "shop/crds/shelves.yaml")
    try write(definition.replacing("first", with: "second"), to: "shop/crds/shelves.yaml")
    let diffs = try await cluster.plan([chart]).compactMap(\.diff).joined()
    #expect(diffs.contains("password: (generated)") && !diffs.contains(password))
    #expect(diffs.contains("description: second"))
    // A digest of the values would let somebody guess a password among them.
    #expect(!diffs.contains(/[0-9a-f]{32}/))

    let failure = await #expect(throws: Failure.self) {
      try await cluster.up([chart], failing: "a-migrate")
    }
    #expect(failure?.what == "the pre-upgrade hook job/a-migrate -n shop failed")
    #expect(try await secret("url").hasSuffix("@db-1"))
    // The hook that has succeeded does not run again.
    #expect(try await cluster.up([chart]) == ["a-migrate", "shop", "announce"])
    #expect(try cluster.helmStarts == 4)
    #expect(try await secret("password") == password)
    #expect(try await secret("url") == "postgres://shop:\(password)@db-2")
    #expect(try await live("configmaps/extra")?["data"] == ["password": .string(password)])
    #expect(try await live("configmaps/receipts")?["data"]?["operation"] == "upgrade")
    #expect(try await live("secrets/first-key") != nil)
    #expect(try await cluster.plan([chart]) == [])

    // Drift is repaired without hooks.
    try await cluster.api.delete("/api/v1/namespaces/shop/configmaps/extra")
    #expect(try await cluster.up([chart]) == [])
    #expect(try await live("configmaps/extra")?["data"] == ["password": .string(password)])
  }

  func reportsMistakes() async throws {
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: "
    for (template, expected) in [
      ("{{ fail \"set a domain\" }}", "set a domain"),
      (map + "{name: {{ randAlpha 9 | lower }}}", "has a random name"),
      (map + "{name: receipts}", "is given twice"),
      (map + "{name: a}\ndatta: {}", "rendered shop/templates/wrong.yaml:"),
    ] {
      try write(template, to: "shop/templates/wrong.yaml")
      let error = await #expect(throws: (any Error).self) { try await cluster.plan([chart]) }
      #expect(error.map { "\($0)" }?.contains(expected) == true, "\(String(describing: error))")
    }
    try FileManager.default.removeItem(atPath: "\(chart.chart)/templates/wrong.yaml")
  }

  func finishesOrUndoesAnUpgrade() async throws {
    try write("database: db-3\n", to: "v")
    var agreement = ApprovedChanges.nothing
    agreement.add(try await cluster.wholePlan([chart]))
    await #expect(throws: Failure.self) { try await cluster.up([chart], failing: "announce") }
    let rest = try await cluster.wholePlan([chart])
    #expect(!rest.isEmpty && agreement.news(in: rest) == [])
    // The pods have restarted already.
    #expect(try await cluster.up([chart]) == ["a-migrate", "announce"])
    #expect(try await live("configmaps/extra") == nil)

    try write("database: db-3\nextra: true\n", to: "v")
    await #expect(throws: Failure.self) { try await cluster.up([chart], failing: "announce") }
    #expect(try await live("configmaps/extra") != nil)
    try write("database: db-3\n", to: "v")
    try await cluster.up([chart])
    #expect(try await live("configmaps/extra") == nil)
  }

  func keepsSecretsForItsVolume(_ password: String) async throws {
    try write("storage: true\n", to: "v")
    try await cluster.up([chart])
    let key = try #require(try await live("secrets/disk-key")?["data"])
    #expect(try await live("configmaps/disk-label") != nil)
    #expect(try await cluster.plan([chart]) == [])
    try write("storage: true\nextra: true\n", to: "v")
    #expect(try await !cluster.plan([chart]).contains { $0.name.contains("disk-key") })

    #expect(try await cluster.plan([]).flatMap(\.losses) == [])
    try await cluster.up([])
    #expect(try await live("services/shop") == nil)
    try await cluster.up([chart])
    #expect(try await secret("password") == password)
    #expect(try await live("secrets/disk-key")?["data"] == key)
    for name in ["persistentvolumeclaims/data", "secrets/disk-key"] {
      try await cluster.api.delete("/api/v1/namespaces/shop/\(name)")
    }
    try write("", to: "v")
  }

  private func small(_ name: String, of template: String) throws -> ChartSpec {
    let directory = "\(cluster.scratch.path)/\(name)"
    try FileManager.default.createDirectory(
      atPath: "\(directory)/templates",
      withIntermediateDirectories: true
    )
    try write("{apiVersion: v2, name: \(name), version: 1.0.0}", to: "\(name)/Chart.yaml")
    try write(template, to: "\(name)/templates/a.yaml")
    return ChartSpec(name: name, namespace: "shop", chart: directory)
  }

  func givesAManifestItsAccount() async throws {
    let chart = try small("a", of: "{apiVersion: v1, kind: ServiceAccount, metadata: {name: a}}")
    let pod = """
      {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop},
       spec: {serviceAccountName: a, containers: [{name: a, image: a}]}}
      """
    try await cluster.up([chart], beside: ManifestReader.read(text: pod, file: "p.yaml").objects)
    #expect(try await live("pods/a") != nil)
    try await cluster.up([])
  }

  func waitsForTheKindsOfAnEarlierChart() async throws {
    let definition = try cluster.scratch.text(of: "shop/crds/shelves.yaml")
    let templates = [
      "maker": definition.replacing("shop.example", with: "other.example"),
      "user": """
      {{ if not (.Capabilities.APIVersions.Has "other.example/v1") }}{{ fail "no kind" }}{{ end }}
      {apiVersion: other.example/v1, kind: Shelf, metadata: {name: user}}
      """,
    ]
    let charts = try templates.sorted { $0.key < $1.key }.map { try small($0.key, of: $0.value) }
    let later = try await cluster.plan(charts).filter { $0.phase == .nextPlan }
    #expect(later.map(\.name) == ["chart/user -n shop", "shelf/user"])
    try await cluster.up(charts)
    #expect(try await cluster.api.get("/apis/other.example/v1/shelves/user") != nil)
  }

  func leaves() async throws {
    let losses = try await cluster.plan([]).flatMap(\.losses)
    #expect(losses.map(\.name) == ["secret/first-key -n shop", "secret/shop -n shop"])
    #expect(try await cluster.up([]) == [])
    #expect(try await jobs() == [])
    #expect(try await live("secrets")?["items"] == [])
    #expect(try await live("configmaps/receipts") != nil)
    #expect(try await cluster.api.get("/apis/shop.example/v1/shelves")?["items"] == [])
    #expect(try await cluster.plan([]) == [])
  }

  func takesOverFromHelm() async throws {
    let kubeconfig = try #require(cluster.api.client.kubeconfig)
    try write(kubeconfig.revealText(), to: "kubeconfig")
    let directory = cluster.scratch.path
    let outcome = try await LocalCommand(
      [
        "\(RealAPIServer.directory ?? "")/helm", "install", "shop", chart.chart, "--namespace",
        "shop",
      ]
        + ["--no-hooks", "--take-ownership", "--force-conflicts", "--skip-crds"],
      environment: ["HOME": directory, "KUBECONFIG": "\(directory)/kubeconfig"]
    ).outcome()
    try #require(outcome.exitCode == 0, "\(outcome.error)")
    let password = try await secret("password")
    #expect(try await cluster.up([chart]).contains("a-migrate"))
    #expect(try await secret("password") == password)
    #expect(try await cluster.plan([chart]) == [])
  }
}
