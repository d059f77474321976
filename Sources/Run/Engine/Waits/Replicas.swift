// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// How many ready pods workloads had before some of their pods were ended.
///
/// A pod with a local volume starts only when its node is uncordoned. If the next node followed at
/// once, a workload without a disruption budget would lose its next pod before that.
struct Replicas: Sendable {
  private let namespaces: Set<String>
  /// By the UID of the controller.
  private let ready: [String: Int]

  init(of ending: [NodePod], among all: [NodePod]) {
    let affected: [String: Int] = Self.countReady(ending)
    namespaces = Self.namespaces(of: ending)
    ready = Self.countReady(all).filter { affected[$0.key] != nil }
  }

  init(on hosts: [String], _ gate: Gate) async throws {
    let ending: [NodePod] = try await gate.clients.pods(on: hosts.map(gate.nodeName))
    self.init(of: ending, among: try await Self.pods(in: Self.namespaces(of: ending), gate))
  }

  /// Returns the pods that are not ready, of the workloads that have fewer ready ones than before.
  ///
  /// After `nodesLeave`, a pod that no other node can take will never be ready, and does not count.
  func missing(among all: [NodePod], nodesLeave: Bool = false) -> [NodePod] {
    let now: [String: Int] = Self.countReady(all)
    return all.filter { pod in
      guard let owner = pod.replicaOf, !pod.isReady, !pod.isLeaving, !pod.isFinished else {
        return false
      }
      return now[owner, default: 0] < ready[owner, default: 0]
        && !(nodesLeave && pod.isUnschedulable)
    }
  }

  /// - Throws: `Failure` (`deadline`) with the pods that are not ready.
  func awaitReturn(_ gate: Gate, nodesLeave: Bool = false) async throws {
    guard !ready.isEmpty else { return }
    try await gate.untilPodsAreReady {
      missing(among: try await Self.pods(in: namespaces, gate), nodesLeave: nodesLeave).map(\.title)
    }
  }

  private static func countReady(_ pods: [NodePod]) -> [String: Int] {
    let owners: [String] = pods.filter { $0.isReady && !$0.isLeaving }.compactMap(\.replicaOf)
    return owners.reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }

  private static func namespaces(of pods: [NodePod]) -> Set<String> {
    Set(pods.filter { $0.replicaOf != nil }.map(\.namespace))
  }

  private static func pods(in namespaces: Set<String>, _ gate: Gate) async throws -> [NodePod] {
    guard !namespaces.isEmpty else { return [] }
    // Jobs leave thousands of finished pods.
    let query: String = "fieldSelector=" + "spec.restartPolicy=Always".percentEncoded
    return try await gate.clients.withAnyAPI { api in
      try await namespaces.sorted().concurrentMap(limit: KubernetesAPI.requestLimit) { name in
        try await api.skim("/api/v1/namespaces/\(name)/pods?\(query)") { NodePod($0) }
      }.flatMap(\.self)
    }
  }
}
