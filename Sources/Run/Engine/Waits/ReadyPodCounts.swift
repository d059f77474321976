// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// The number of ready pods of each workload before a run or a drain.
///
/// A pod with a local volume starts only when its node is uncordoned. If the next node were drained
/// immediately, a workload without a disruption budget would lose a second pod before the first is
/// back.
package struct ReadyPodCounts: Sendable, Equatable, Codable {
  /// How many seconds the counts are valid; later pod failures are not attributed to the run.
  private static let lifetime: Int64 = 24 * 3600

  /// The drained hosts; empty for the counts of a whole run, which do not block a drain.
  let hosts: [String]
  /// In seconds since 1970.
  private let counted: Int64
  private var namespaces: [String]
  /// By the UID of the controller.
  private var ready: [String: Int]

  init(of ending: [NodePod], among all: [NodePod], on hosts: [String] = []) {
    let now: Timestamp = .now()
    self.hosts = hosts
    counted = now.seconds
    let affected: [String: Int] = Self.countReady(ending.filter { $0.works(at: now) })
    namespaces = Self.namespaces(of: ending)
    ready = Self.countReady(all.filter { $0.works(at: now) }).filter { affected[$0.key] != nil }
  }

  init(on hosts: [String], _ healthCheck: HealthCheck) async throws {
    let ending: [NodePod] = try await healthCheck.clients.pods(on: hosts.map(healthCheck.nodeName))
    self.init(
      of: ending,
      among: try await healthCheck.clients.replicas(in: Self.namespaces(of: ending)),
      on: hosts
    )
  }

  func matters(at now: Timestamp) -> Bool {
    !ready.isEmpty && counted > now.seconds - Self.lifetime
  }

  /// Returns the unready pods of the workloads that have fewer ready pods than before.
  ///
  /// With `nodesLeave`, a pod that no other node can run will never be ready, and does not count.
  func missing(among all: [NodePod], nodesLeave: Bool = false) -> [NodePod] {
    let now: [String: Int] = Self.countReady(all)
    let end: String = Timestamp(seconds: counted + Self.lifetime).description
    return all.filter { pod in
      guard let owner = pod.replicaOf, !pod.isReady, !pod.isLeaving, !pod.isFinished else {
        return false
      }
      return now[owner, default: 0] < ready[owner, default: 0]
        && !(nodesLeave && pod.isUnschedulable) && pod.readinessChanged ?? pod.created < end
    }
  }

  /// Returns the workloads that have fewer ready pods than before, and fewer than desired.
  ///
  /// This catches replacements that a webhook, a quota or Pod Security rejects, for which no Pod
  /// object exists. With `nodesLeave`, workloads with an unschedulable or terminating pod are
  /// ignored, because a StatefulSet may wait for that pod forever.
  func short(_ owners: [Workload], among all: [NodePod], nodesLeave: Bool) -> [Workload] {
    let now: [String: Int] = Self.countReady(all)
    let stuck: [NodePod] = nodesLeave ? all.filter { $0.isUnschedulable || $0.isLeaving } : []
    return owners.filter { owner in
      now[owner.uid, default: 0] < min(ready[owner.uid, default: 0], owner.wanted)
        && !stuck.contains { $0.replicaOf == owner.uid }
    }
  }

  /// Returns the workloads that have fewer ready pods than before, and the counts of only these
  /// workloads.
  func compare(_ clients: ClusterClients, nodesLeave: Bool = false, tolerated: Set<String>)
    async throws -> (lags: [PendingCondition], rest: Self)
  {
    let lost: [String: Failure] = try await clients.unreadyMembers()
    let all: [NodePod] = try await clients.replicas(in: namespaces)
    // Pods that end with a member of an open group are no regression. Those that were not ready
    // before the count are not part of it.
    let since: String = Timestamp(seconds: counted).description
    var counts: Self = self
    for pod in all
    where lost[pod.node] != nil && (pod.isReady || pod.readinessChanged ?? since >= since) {
      counts.ready[pod.replicaOf ?? ""]? -= 1
    }
    let rest: [NodePod] = all.filter { lost[$0.node] == nil }
    return try await counts.compare(rest, clients, nodesLeave: nodesLeave, tolerated: tolerated)
  }

  private func compare(
    _ all: [NodePod],
    _ clients: ClusterClients,
    nodesLeave: Bool,
    tolerated: Set<String>
  ) async throws -> (lags: [PendingCondition], rest: Self) {
    let pods: [NodePod] = missing(among: all, nodesLeave: nodesLeave)
    var found: [(owner: String?, namespace: String, lag: PendingCondition)] = pods.map { pod in
      let state: String = pod.isUnschedulable ? "has no node" : "is not ready"
      return (
        pod.replicaOf, pod.namespace,
        PendingCondition(name: pod.workload, text: "\(pod.title) \(state)")
      )
    }
    let now: [String: Int] = Self.countReady(all)
    let known: Set<String?> = Set(pods.map(\.replicaOf))
    if matters(at: .now()),
      ready.contains(where: { now[$0.key, default: 0] < $0.value && !known.contains($0.key) })
    {
      found += short(try await owners(clients), among: all, nodesLeave: nodesLeave)
        .filter { !known.contains($0.uid) }
        .map {
          (
            $0.uid, $0.namespace,
            PendingCondition(name: $0.name, text: "\($0.name) (no new pod is created)")
          )
        }
    }
    found.removeAll { tolerated.contains($0.lag.name) }
    var rest: Self = self
    rest.ready = ready.filter { count in found.contains { $0.owner == count.key } }
    rest.namespaces = Set(found.map(\.namespace)).sorted()
    return (found.map(\.lag), rest)
  }

  /// Lists the ReplicaSets and StatefulSets, whose specs tell whether a missing pod should return.
  ///
  /// The result is empty if access is denied on EKS.
  private func owners(_ clients: ClusterClients) async throws -> [Workload] {
    do {
      return try await clients.withAnyAPI { api in
        try await namespaces.concurrentMap(limit: KubernetesAPI.requestLimit) {
          name -> [Workload] in
          try await api.skim(Workload.Kind.replicaSet.path(in: name)) {
            Workload(WorkloadView($0), .replicaSet)
          }
            + api.skim(Workload.Kind.statefulSet.path(in: name)) {
              Workload(WorkloadView($0), .statefulSet)
            }
        }.flatMap(\.self)
      }
    } catch let failure as Failure where failure.kind.isAccessDenied && clients.eks != nil {
      return []
    }
  }

  private static func countReady(_ pods: [NodePod]) -> [String: Int] {
    let owners: [String] = pods.filter { $0.isReady && !$0.isLeaving }.compactMap(\.replicaOf)
    return owners.reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }

  private static func namespaces(of pods: [NodePod]) -> [String] {
    Set(pods.filter { $0.replicaOf != nil }.map(\.namespace)).sorted()
  }
}

extension ClusterClients {
  /// Returns the pods that should keep running, in these namespaces or in all.
  func replicas(in namespaces: [String]?) async throws -> [NodePod] {
    guard namespaces != [] else { return [] }
    // Exclude the pods of Jobs, which can leave thousands of finished pods.
    let query: String = "pods?fieldSelector=" + "spec.restartPolicy=Always".percentEncoded
    let places: [String] = namespaces?.map { "namespaces/\($0.percentEncoded)/" } ?? [""]
    return try await withAnyAPI { api in
      try await places.concurrentMap(limit: KubernetesAPI.requestLimit) { place in
        try await api.skim("/api/v1/\(place)\(query)") { NodePod(PodView($0)) }
      }.flatMap(\.self)
    }
  }
}
