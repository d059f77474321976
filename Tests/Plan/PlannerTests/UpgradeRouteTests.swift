// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Testing
import Values

@testable import Spec

@Suite("The way to another release") struct UpgradeRouteTests {
  private static func release(_ text: String) -> KubernetesVersion {
    KubernetesVersion(text) ?? .unspecified
  }

  private static func cluster(_ version: String, etcd: String? = nil) -> ClusterSpec {
    ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: release(version)),
      controlPlane: ControlPlaneSpec(),
      etcd: EtcdSpec(version: etcd.map(release)),
      hosts: []
    )
  }

  struct Case: Sendable {
    var servers: [String]
    var kubelets: [String] = []
    var wanted: String
    var minors: [String]
  }

  @Test(arguments: [
    Case(servers: [], wanted: "1.30.1", minors: ["1.30"]),
    Case(servers: ["1.30.1"], wanted: "1.30.4", minors: ["1.30"]),
    Case(servers: ["1.30.1"], wanted: "1.33.0", minors: ["1.31", "1.32", "1.33"]),
    // An interrupted upgrade comes to its end first.
    Case(servers: ["1.31.1", "1.30.1"], wanted: "1.33.0", minors: ["1.31", "1.32", "1.33"]),
    Case(
      servers: ["1.31.1", "1.31.1"],
      kubelets: ["1.31.1", "1.30.1"],
      wanted: "1.32.0",
      minors: ["1.31", "1.32"]
    ),
    Case(servers: ["1.31.1"], kubelets: ["1.30.1"], wanted: "1.31.1", minors: ["1.31"]),
  ])
  func oneMinorAfterTheOther(way: Case) {
    let running = RunningCluster(
      releases: Dictionary(
        uniqueKeysWithValues: way.servers.enumerated().map { ("\($0)", Self.release($1)) }
      ),
      nodes: way.kubelets.enumerated().map { index, kubelet in
        RunningCluster.Node(name: "node-\(index)", kubelet: Self.release(kubelet))
      }
    )
    let nodes = Set(way.kubelets.indices.map { "node-\($0)" })
    let minors = running.minors(to: Self.release(way.wanted).minor, workers: nodes)
    #expect(minors.map(\.description) == way.minors)
    // Nodes that this run does not upgrade do not count.
    let others = running.minors(to: Self.release(way.wanted).minor, workers: [])
    #expect(others.count <= minors.count)
  }

  struct Steps: Sendable {
    var kubernetes: String
    var etcd: String
    var through: [String] = []
    var wanted: String
    var pinned: String?
    var steps: [String]
  }

  /// Returns a step with the catalog's etcd.
  private static func usual(_ kubernetes: String) -> String {
    "v\(kubernetes) \(Etcd.version(for: cluster(kubernetes, etcd: nil)))"
  }

  @Test(arguments: [
    ("", "1.33.9", true), ("1.33.4", "1.33.9", true), ("1.33.9", "1.33.9", false),
    ("1.32.1", "1.34.1", false),
  ])
  func onlyAnInstallationWarnsOfTheEndOfLife(running: String, wanted: String, warns: Bool) throws {
    var observedState = ObservedState(Self.cluster("1.33.9", etcd: nil))
    observedState.route = [Self.cluster(wanted, etcd: nil)]
    observedState.running = KubernetesVersion(running).map { RunningCluster(releases: ["a": $0]) }
    let now = try #require(Timestamp(rfc3339: "2026-07-01T00:00:00Z"))
    #expect(UpgradeChecks.endOfLifeWarnings(observedState, at: now).isEmpty != warns)
  }

  /// etcd 3.6 needs 3.5.32 on every member before it, and 3.7 needs 3.6.11.
  @Test(arguments: [
    Steps(
      kubernetes: "1.32.1",
      etcd: "3.5.24",
      through: ["1.33.9"],
      wanted: "1.34.1",
      steps: [usual("1.33.9"), usual("1.34.1")]
    ),
    Steps(
      kubernetes: "1.33.9",
      etcd: "3.5.24",
      wanted: "1.34.1",
      steps: [usual("1.33.9"), usual("1.34.1")]
    ),
    Steps(kubernetes: "1.33.9", etcd: "3.5.32", wanted: "1.34.1", steps: [usual("1.34.1")]),
    // A newer etcd does not go back on the way.
    Steps(
      kubernetes: "1.32.1",
      etcd: "3.6.5",
      through: ["1.33.9"],
      wanted: "1.34.1",
      steps: ["v1.33.9 v3.6.5", usual("1.34.1")]
    ),
    Steps(
      kubernetes: "1.33.9",
      etcd: "3.5.24",
      wanted: "1.33.9",
      pinned: "3.6.8",
      steps: [usual("1.33.9"), "v1.33.9 v3.6.8"]
    ),
  ])
  func etcdComesAlong(example: Steps) {
    let running = RunningCluster(
      releases: ["a": Self.release(example.kubernetes)],
      etcd: ["a": Self.release(example.etcd)]
    )
    let steps = running.steps(
      to: Self.cluster(example.wanted, etcd: example.pinned),
      through: example.through.map(Self.release)
    )
    let found = steps.map { "\($0.kubernetes.version) \(Etcd.version(for: $0))" }
    #expect(found == example.steps)
  }

  @Test(arguments: [("1.20.2", "1.22", true), ("1.20.2", "1.23", false), ("1.25.0", "1.28", true)])
  func nodesThatStayBehindMustStillWork(kubelet: String, wanted: String, works: Bool) throws {
    let running = RunningCluster(nodes: [.init(name: "other", kubelet: Self.release(kubelet))])
    let minor = try #require(Minor(wanted))
    #expect(running.nodesLeftBehind(by: minor, workers: []).isEmpty == works)
    #expect(running.nodesLeftBehind(by: minor, workers: ["other"]).isEmpty)
  }
}
