// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import ClusterAPI
import Essentials
import Planner
import Platform
import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Findings

/// What happens to an installed chart over the years, with the real Helm and a real API server.
@Suite(
  .enabled(
    if: RealAPIServer.directory.map { access("\($0)/helm", X_OK) == 0 } == true,
    "KUBEWRIGHT_PROGRAMS has no helm, API server and etcd"
  )
)
struct ChartLifecycleRealBinaryTests {
  @Test func aChartMeetsOperatorsRollbacksAndUpgrades() async throws {
    try await RealAPIServer.with { api in
      var chart = try AgingChart(api)
      try await chart.sharesAListWithAnOperator()
      try await chart.keepsNewerDefinitions()
      try await chart.getsANewCertificate()
      try await chart.limitsUpgrades()
    }
  }
}

private struct AgingChart {
  let cluster: ChartCluster
  var spec: ChartSpec

  private static let path = "/apis/aging.example/v1/networks/main"

  init(_ api: KubernetesAPI) throws {
    cluster = try ChartCluster(api)
    let directory = URL(filePath: #filePath).appending(path: "../../../Charts/aging").standardized
      .path
    spec = ChartSpec(name: "aging", chart: directory, values: ["\(cluster.scratch.path)/v"])
  }

  private func up(_ values: String) async throws {
    try cluster.scratch.write(values, to: "v")
    try await cluster.up([spec])
    #expect(try await cluster.plan([spec]) == [])
  }

  private func setSize(_ size: JSONValue, as manager: String) async throws {
    let patch: JSONValue = ["pools": [["cidr": "a", "size": size]]]
    _ = try await cluster.api.merge(patch, into: "\(Self.path)?fieldManager=\(manager)")
  }

  private func size() async throws -> String? {
    try await cluster.api.get(Self.path)?["pools"]?[0]?["size"]?.string
  }

  private func fields() async throws -> [String] {
    let path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/networks.aging.example"
    let schema = try await cluster.api.get(path)?["spec"]?["versions"]?[0]?["schema"]
    return (schema?["openAPIV3Schema"]?["properties"]?.object ?? [:]).keys.sorted()
  }

  func sharesAListWithAnOperator() async throws {
    try await up("")
    try await setSize("edited", as: "kubectl-edit")
    #expect(try await cluster.plan([spec]).map(\.name) == ["network/main"])
    try await setSize("default", as: "operator")
    try await up("")
    #expect(try await size() == "default")
    try await up("pool: {size: mine}")
    #expect(try await size() == "mine")
  }

  mutating func keepsNewerDefinitions() async throws {
    let steps: [(String, ChartSpec.Definitions, String, [String])] = [
      ("2.0.0", .upgrade, "a, b", ["a", "b"]), ("1.0.0", .upgrade, "a", ["a", "b"]),
      ("3.0.0", .upgrade, "b", ["b"]), ("4.0.0", .skip, "b, c", ["b"]),
      ("1.0.0", .force, "a", ["a"]),
    ]
    for (version, policy, shipped, expected) in steps {
      spec.version = version
      spec.definitions = policy
      try await up("fields: [\(shipped)]")
      let found = try await fields()
      #expect(found == expected + ["pools"], "\(version) \(policy)")
    }
    spec.definitions = .upgrade
    let chart = self
    let error = await #expect(throws: Failures.self) { try await chart.up("fields: [b]") }
    #expect(error?.description.contains("lacks v1.a") == true)
  }

  func getsANewCertificate() async throws {
    func due(after days: Int64) async throws -> [Expiry] {
      let time = Timestamp.now().advanced(bySeconds: days * 86_400)
      return try await ChartCertificates(api: cluster.api, now: time).expiries()
    }
    try await up("{fields: [a], days: 900}")
    #expect(try await due(after: 300).isEmpty)
    #expect(try await due(after: 366).map(\.isLate) == [true])
    let expiry = try #require(try await due(after: 350).first)
    #expect(expiry.name == "tls.crt of secret/aging -n default" && !expiry.isLate)
    let hook = "validatingwebhookconfiguration"
    #expect(expiry.remedy.contains("secret/aging -n default; kubectl delete \(hook)/aging`"))

    try await cluster.api.delete("/api/v1/namespaces/default/secrets/aging")
    try await cluster.api.delete("/apis/admissionregistration.k8s.io/v1/\(hook)s/aging")
    try await cluster.up([spec])
    #expect(try await due(after: 350).isEmpty)

    try await up("{fields: [a], password: true}")
    let remedies = try await due(after: 890).map(\.remedy)
    #expect(remedies.count == 1 && !remedies.joined().contains("delete"))
  }

  /// The chart works with 1.20 to 1.90.
  func limitsUpgrades() async throws {
    let cases: [(String, Int, [Int], String?)] = [
      ("", 89, [90], nil), ("", 89, [90, 91, 92], "v1.91.0"), ("", 18, [19, 20], nil),
      ("needsCluster: true", 89, [90], nil), ("needsCluster: true", 90, [91], "v1.91.0"),
    ]
    for (values, minor, route, rejected) in cases {
      try cluster.scratch.write(values, to: "v")
      let running = KubernetesVersion(1, minor, 0)
      var whole = ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: running),
        controlPlane: ControlPlaneSpec(),
        hosts: []
      )
      whole.charts = [spec]
      whole.artifacts.sources = [.directory(cluster.scratch.path)]
      let store = ArtifactStore(cache: "\(cluster.scratch.path)/cache")
      let charts = try await whole.loadCharts(from: store) { _ in }
      var found: String?
      do {
        try await ChartRenderer(charts, version: running, beside: [])
          .checkUpgrade(from: running, through: route.map { KubernetesVersion(1, $0, 0) })
      } catch let error as Failures {
        found = error.failures.first?.what
      }
      #expect(found == rejected.map { "the chart aging does not work with Kubernetes \($0)" })
    }
  }
}
