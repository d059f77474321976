// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Spec
import TestSupport
import Testing
import Values

@testable import Charts
@testable import Engine

struct SpecVersionTests {
  private static func cluster(_ keys: String) throws -> ClusterSpec {
    let text: String = """
      {apiVersion: kubewright/v1alpha1, kind: Cluster, metadata: {name: a}, spec: {\(keys),
        kubernetes: {version: v1.36.0}, network: {cni: {type: cilium}},
        hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]}}
      """
    return try #require(SpecReader.read(text: text, file: "c").spec)
  }

  @Test(arguments: [("distribution", 1), ("project", 0)])
  func aReleaseThatNoHostGetsIsAWarning(source: String, count: Int) throws {
    let runtime: String = "hostDefaults: {runtime: {containerd: {source: \(source)}}}"
    let cluster: ClusterSpec = try Self.cluster("artifacts: {versions: {runc: 1.5.4}}, \(runtime)")
    #expect(cluster.idleVersionWarnings.count == count)
  }

  @Test(arguments: [("[]", true), ("[{name: cilium, version: 1.20.2}]", false)])
  func aPreviousChartServesOnlyAsTheDefault(charts: String, serves: Bool) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let cluster: ClusterSpec = try Self.cluster("charts: \(charts)")
    var previous: ChartSpec = cluster.allCharts[0]
    previous.version = "1.20.0"
    let archive: ChartArchive = try #require(previous.archive)
    try scratch.write("chart", to: archive.member)
    let found = try? await cluster.allCharts[0].fetched(
      for: cluster,
      artifacts: ArtifactStore(cache: scratch.path),
      sources: [],
      progress: { _ in },
      pull: { _, _ in throw Failure(.artifact, "no network") }
    )
    #expect(found?.spec.version == (serves ? "1.20.0" : nil))
  }
}
