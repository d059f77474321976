// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import Spec
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// Plans and applies charts with the real Helm and a real API server.
///
/// It simulates controllers and kubelets: whenever a run waits, Jobs end and workloads are ready.
final class ChartCluster: Sendable {
  let api: KubernetesAPI
  let scratch: Scratch
  /// The Jobs that have ended, and the workloads that have become ready, in this order.
  private let finished = Mutex<[String]>([])

  private let cni: CNIType

  init(_ api: KubernetesAPI, cni: CNIType = .bridge) throws {
    self.api = api
    self.cni = cni
    scratch = try Scratch()
    let helm = "\(RealAPIServer.directory ?? "")/helm"
    let script = "#!/bin/sh\necho >>'\(scratch.path)/starts'\nexec '\(helm)' \"$@\"\n"
    try scratch.write(script, to: "helm", mode: 0o700)
  }

  /// Writes a chart with one template, and returns its entry.
  func chart(_ name: String, in namespace: String, _ template: String) throws -> ChartSpec {
    try scratch.write("{apiVersion: v2, name: \(name), version: 1.0.0}", to: "\(name)/Chart.yaml")
    try scratch.write(template, to: "\(name)/templates/a.yaml")
    return ChartSpec(name: name, namespace: namespace, chart: "\(scratch.path)/\(name)")
  }

  func warnings(_ charts: [ChartSpec]) async throws -> [String] {
    try await observe(charts, []).observedState.warnings
  }

  /// How often Helm has started since the last `up` began.
  var helmStarts: Int { get throws { try scratch.text(of: "starts").count } }

  private func observe(_ charts: [ChartSpec], _ others: [APIObject]) async throws -> (
    observedState: ObservedState, desired: DesiredObjects
  ) {
    let version = try #require(try await api.release())
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    cluster.charts = charts
    cluster.network.cni = cni
    cluster.artifacts.sources = [.directory(scratch.path)]
    let store = ArtifactStore(cache: "\(scratch.path)/cache")
    let releases = try await ChartRenderer(
      try await cluster.loadCharts(from: store) { _ in },
      version: version,
      beside: others
    ).releases(on: api)
    let desired = DesiredObjects(
      order: try ChartOrder(releases, beside: others),
      pruning: .now(except: [], charts: releases),
      handedOver: charts.filter(\.isHandedOver),
      method: .serverSide
    )
    var observedState = ObservedState(cluster)
    observedState.running = RunningCluster()
    observedState = observedState.adding(warnings: releases.flatMap(\.warnings))
    let found = try await ComparisonReader(api: api).changes(of: desired)
    // The command line shows these, and exits with 1.
    guard found.skippedObjects.reasons.isEmpty else { throw Failures(found.skippedObjects.reasons) }
    observedState.objects = found.lines
    return (observedState, desired)
  }

  func wholePlan(_ charts: [ChartSpec], beside others: [APIObject] = []) async throws -> ClusterPlan
  {
    try Planner.plan(await observe(charts, others).observedState, for: .up)
  }

  func plan(_ charts: [ChartSpec], beside others: [APIObject] = []) async throws -> [ObjectChange] {
    try await wholePlan(charts, beside: others).stages.flatMap(\.objects)
  }

  /// Returns the Jobs that have run and the workloads that have rolled out, in this order.
  ///
  /// The Job `failing` fails.
  @discardableResult
  func up(_ charts: [ChartSpec], beside others: [APIObject] = [], failing: String = "") async throws
    -> [String]
  {
    finished.withLock { $0 = [] }
    try scratch.write("", to: "starts")
    let events: EventSink = { event in
      guard case .waiting = event else { return }
      do { try await self.control(failing) } catch { Issue.record(error) }
    }
    var plans: [ClusterPlan] = []
    while plans.last?.next != .done {
      let (observedState, desired) = try await observe(charts, others)
      let plan = try Planner.plan(observedState, for: .up, after: plans)
      let run = ObjectStepRunner(desired: desired, timeout: .seconds(120), api: api, events: events)
      for case .objects(let step) in plan.steps.map(\.action) { try await run.run(step) }
      plans.append(plan)
    }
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
