// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// How many ready pods workloads had before some of their pods were ended.
///
/// A pod with a local volume starts only when its node is uncordoned. If the next node followed at
/// once, a workload without a disruption budget would lose its next pod before that.
struct Replicas: Sendable, Equatable, Codable {
  /// After so many seconds, a pod that is not ready has another cause.
  private static let lifetime: Int64 = 24 * 3600

  let hosts: [String]
  /// In seconds since 1970.
  private let counted: Int64
  private let namespaces: [String]
  /// By the UID of the controller.
  private let ready: [String: Int]

  init(of ending: [NodePod], among all: [NodePod], on hosts: [String] = []) {
    (self.hosts, counted) = (hosts, Timestamp.now().seconds)
    let affected: [String: Int] = Self.countReady(ending)
    namespaces = Self.namespaces(of: ending)
    ready = Self.countReady(all).filter { affected[$0.key] != nil }
  }

  init(on hosts: [String], _ gate: Gate) async throws {
    let ending: [NodePod] = try await gate.clients.pods(on: hosts.map(gate.nodeName))
    self.init(
      of: ending,
      among: try await Self.pods(in: Self.namespaces(of: ending), gate),
      on: hosts
    )
  }

  func matters(at now: Timestamp) -> Bool {
    !ready.isEmpty && counted > now.seconds - Self.lifetime
  }

  /// Returns the pods that are not ready, of the workloads that have fewer ready ones than before.
  ///
  /// After `nodesLeave`, a pod that no other node can take will never be ready, and does not count.
  func missing(among all: [NodePod], nodesLeave: Bool = false, tolerated: Set<String> = [])
    -> [NodePod]
  {
    let now: [String: Int] = Self.countReady(all)
    return all.filter { pod in
      guard let owner = pod.replicaOf, !pod.isReady, !pod.isLeaving, !pod.isFinished else {
        return false
      }
      return now[owner, default: 0] < ready[owner, default: 0]
        && !(nodesLeave && pod.isUnschedulable) && !tolerated.contains(pod.workload)
    }
  }

  /// Returns the workloads that have fewer ready pods than before, although they want more.
  ///
  /// No pod shows this if a webhook, a quota or Pod Security refuses the successors. After
  /// `nodesLeave`, a StatefulSet may wait in vain for a pod that cannot end or start.
  func short(_ owners: [ReplicaOwner], among all: [NodePod], nodesLeave: Bool) -> [String] {
    let now: [String: Int] = Self.countReady(all)
    let stuck: [NodePod] = nodesLeave ? all.filter { $0.isUnschedulable || $0.isLeaving } : []
    return owners.filter { owner in
      let due: Int = min(ready[owner.uid, default: 0], owner.wanted)
      return now[owner.uid, default: 0] < due && !stuck.contains { $0.replicaOf == owner.uid }
    }.map(\.workload)
  }

  /// - Throws: `Failure` (`deadline`) with the pods that are not ready.
  func awaitReturn(_ gate: Gate, nodesLeave: Bool, tolerated: Set<String>) async throws {
    var workloads: [String] = []
    do {
      try await gate.untilPodsAreReady {
        let all: [NodePod] = try await Self.pods(in: namespaces, gate)
        let pods: [NodePod] = missing(among: all, nodesLeave: nodesLeave, tolerated: tolerated)
        workloads = pods.map(\.workload)
        let now: [String: Int] = Self.countReady(all)
        guard pods.isEmpty, ready.contains(where: { now[$0.key, default: 0] < $0.value }) else {
          return pods.map(\.title)
        }
        let owners: [ReplicaOwner] = try await ReplicaOwner.all(in: namespaces, gate.clients)
        workloads = short(owners, among: all, nodesLeave: nodesLeave)
          .filter { !tolerated.contains($0) }
        return workloads.map { "\($0) (it gets no new pod)" }
      }
    } catch var failure as Failure where failure.kind == .deadline && !workloads.isEmpty {
      let options: String = workloads.map { "--tolerate \($0)" }.distinct.joined(separator: " ")
      failure.recommend(
        """
        find the cause with `kubectl describe pod` or `kubectl get events`, repair it, and \
        \(.runAgain); a pod may need a node that you have cordoned
          to go on without these pods, add \(options)
        """
      )
      throw failure
    }
  }

  private static func countReady(_ pods: [NodePod]) -> [String: Int] {
    let owners: [String] = pods.filter { $0.isReady && !$0.isLeaving }.compactMap(\.replicaOf)
    return owners.reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }

  private static func namespaces(of pods: [NodePod]) -> [String] {
    Set(pods.filter { $0.replicaOf != nil }.map(\.namespace)).sorted()
  }

  private static func pods(in namespaces: [String], _ gate: Gate) async throws -> [NodePod] {
    guard !namespaces.isEmpty else { return [] }
    // Jobs leave thousands of finished pods.
    let query: String = "fieldSelector=" + "spec.restartPolicy=Always".percentEncoded
    return try await gate.clients.withAnyAPI { api in
      try await namespaces.concurrentMap(limit: KubernetesAPI.requestLimit) { name in
        try await api.skim("/api/v1/namespaces/\(name)/pods?\(query)") { NodePod($0) }
      }.flatMap(\.self)
    }
  }
}
