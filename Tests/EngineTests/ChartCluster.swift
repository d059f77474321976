// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import ClusterAPI
import Components
import Manifests
import Planner
import Spec
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

/// Plans and applies charts with the real Helm and a real API server.
///
/// It stands in for controllers and kubelets: whenever a run waits, Jobs end and workloads are ready.
final class ChartCluster: Sendable {
  let api: KubernetesAPI
  let scratch: Scratch
  /// The Jobs that have ended, and the workloads that have become ready, in this order.
  private let finished = Mutex<[String]>([])

  init(_ api: KubernetesAPI) throws {
    self.api = api
    scratch = try Scratch()
  }

  private func renderer(_ charts: [ChartSpec], _ others: [APIObject]) async throws -> ChartRenderer
  {
    let version = try #require(try await api.release())
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    cluster.charts = charts
    cluster.artifacts.sources = [.folder(try #require(RealAPIServer.folder))]
    let store = ArtifactStore(cache: "\(scratch.path)/cache")
    return ChartRenderer(
      try await cluster.loadCharts(from: store) { _ in },
      version: version,
      beside: others
    )
  }

  private func compare(_ renderer: ChartRenderer, _ others: [APIObject]) async throws
    -> (comparison: ObjectComparison, order: ChartOrder)
  {
    let order = try ChartOrder(try await renderer.releases(on: api), beside: others)
    let comparison = try await ObjectComparison(
      wanted: [.addons: order.objects.map(\.asMember)],
      pruning: .now(except: [], charts: renderer.charts.map(\.spec)),
      method: .serverSide,
      api
    )
    return (comparison, order)
  }

  func plan(_ charts: [ChartSpec], beside others: [APIObject] = []) async throws -> [ObjectChange] {
    let (comparison, order) = try await compare(try await renderer(charts, others), others)
    return try comparison.changes(in: order).sorted { $0.key < $1.key }.flatMap(\.value)
  }

  /// Returns the Jobs that have run and the workloads that have rolled out, in this order.
  ///
  /// The Job `failing` fails.
  @discardableResult
  func up(_ charts: [ChartSpec], beside others: [APIObject] = [], failing: String = "") async throws
    -> [String]
  {
    finished.withLock { $0 = [] }
    let agreed = try await plan(charts, beside: others)
    let renderer = try await renderer(charts, others)
    let events: EventSink = { event in
      guard case .waiting = event else { return }
      do { try await self.control(failing) } catch { Issue.record(error) }
    }
    try await ChartApplication(
      renderer: renderer,
      others: others,
      method: .serverSide,
      timeout: .seconds(120),
      lacksHosts: false,
      api: api,
      events: events
    ).run()
    let comparison = try await compare(renderer, others).comparison
    let application = ObjectApplication(comparison: comparison, events: events)
    try await application.apply(.objects, api)
    try await application.apply(.addons, api)
    try await application.remove(agreed, api)
    return finished.withLock { $0 }
  }

  private func control(_ failing: String) async throws {
    for (root, plural) in [("batch", "jobs"), ("apps", "deployments"), ("apps", "daemonsets")] {
      for object in try await api.list("/apis/\(root)/v1/\(plural)") {
        let metadata = try #require(object["metadata"])
        let name = try #require(metadata["name"]?.string)
        let status = plural == "jobs" ? Self.ended(failed: name == failing) : Self.ready(object)
        let key = plural == "jobs" ? "startTime" : "observedGeneration"
        guard object["status"]?[key] != status[key] else { continue }
        let namespace = try #require(metadata["namespace"]?.string)
        let path = "/apis/\(root)/v1/namespaces/\(namespace)/\(plural)/\(name)/status"
        _ = try await api.merge(["status": status], into: path)
        finished.withLock { $0.append(name) }
      }
    }
  }

  private static func ended(failed: Bool) -> JSONValue {
    let time: JSONValue = "2026-01-01T00:00:00Z"
    let types: [JSONValue] =
      failed ? ["FailureTarget", "Failed"] : ["SuccessCriteriaMet", "Complete"]
    let conditions = types.map { type -> JSONValue in
      ["type": type, "status": "True", "message": "the test says so"]
    }
    return [
      "startTime": time, "completionTime": failed ? .null : time, "conditions": .array(conditions),
    ]
  }

  /// A DaemonSet has no nodes here, and ignores the counts.
  private static func ready(_ workload: JSONValue) -> JSONValue {
    let count = workload["spec"]?["replicas"] ?? 0
    return [
      "observedGeneration": workload["metadata"]?["generation"] ?? 0, "replicas": count,
      "updatedReplicas": count, "readyReplicas": count, "availableReplicas": count,
    ]
  }
}
