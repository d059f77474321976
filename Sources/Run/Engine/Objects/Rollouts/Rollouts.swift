// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// The rollouts of some workloads at one moment.
struct Rollouts: Sendable {
  /// Why the rollouts are not complete.
  private(set) var unfinished: [PendingCondition] = []
  /// The pods of the incomplete rollouts.
  private(set) var pods: [PodView] = []
  /// The identity of the workload of each of those pods, by `NAMESPACE/NAME`.
  private(set) var owners: [String: String] = [:]
  private(set) var refused: [RejectedPods] = []
  /// Host-network pods that may be CNI agents; read only while nodes lack a pod network.
  private(set) var networkPods: [PodView] = []
  /// Counters that increase during a rollout, by name.
  private(set) var counts: [String: Int] = [:]

  init() {}

  /// Reads the rollouts of `workloads`, ignoring pods that need one of the broken `nodes`.
  init(of workloads: [APIObject], without nodes: Set<String>, _ api: KubernetesAPI) async throws {
    let resources = try await api.resources(of: Set(workloads.map(\.apiVersion)))
    var live = LiveObjects(api: api)
    try await live.list(workloads, among: workloads, resources)
    let found = try await workloads.concurrentMap(limit: KubernetesAPI.requestLimit) {
      [live] workload -> (rollout: Workload?, reason: String?, pods: [PodView]) in
      guard let resource = resources[workload] else { return (nil, nil, []) }
      let path = resource.path(name: workload.name, namespace: workload.namespace)
      guard let object = try await live.object(at: path) else {
        return (nil, "\(workload.title) is missing", [])
      }
      guard let rollout = Workload(WorkloadView(object)) else { return (nil, nil, []) }
      guard let missing = rollout.missing else { return (rollout, nil, []) }
      // Pods tell nothing yet, and the controller manager takes only some workloads a second.
      guard WorkloadView(object).isObserved else {
        return (rollout, "\(workload.title): \(missing)", [])
      }
      let all = try await api.pods(in: workload.namespace ?? "default", labels: rollout.podLabels)
      let newest = RolloutWatch.newest(all)
      let lacksNode: Bool = newest.contains { PodProblem($0)?.kind == .unschedulable }
      let cordoned: Set<String> = lacksNode ? try await Self.cordonedNodes(api) : []
      if rollout.isComplete(newest, without: nodes, cordoned: cordoned) {
        return (rollout, nil, [])
      }
      return (rollout, "\(workload.title): \(missing)", newest)
    }
    var waiting: [String: Set<String>] = [:]
    for (workload, state) in zip(workloads, found) {
      counts["updated \(workload.identity)"] = state.rollout?.updated
      counts["available \(workload.identity)"] = state.rollout?.available
      counts["complete \(workload.identity)"] = state.reason == nil ? 1 : 0
      guard let reason = state.reason else { continue }
      unfinished.append(PendingCondition(name: workload.workloadName, text: reason))
      pods += state.pods
      for problem in state.pods.compactMap(PodProblem.init) {
        owners["\(problem.namespace)/\(problem.pod)"] = workload.identity
      }
      waiting[workload.namespace ?? "default", default: []].insert(workload.identity)
    }
    for (namespace, identities) in waiting.sorted(by: { $0.key < $1.key }) {
      let all = await RejectedPods.all(in: namespace, api)
      refused += all.filter { identities.contains($0.workload.identity) }
    }
    if pods.contains(where: { PodProblem($0)?.kind == .unschedulable }) {
      try await addNetwork(api)
    }
  }

  private static func cordonedNodes(_ api: KubernetesAPI) async throws -> Set<String> {
    let path: String = "/api/v1/nodes?fieldSelector=spec.unschedulable%3Dtrue"
    return Set(try await api.list(path, NodeView.init).filter { !$0.isSchedulable }.map(\.name))
  }

  /// Adds the host-network pods of one node, if nodes are still waiting for the pod network.
  ///
  /// A CNI chart may contain only an operator, so its agent pods belong to no awaited workload.
  private mutating func addNetwork(_ api: KubernetesAPI) async throws {
    // A few nodes are enough; reading all nodes of a large cluster at each poll would cost too
    // much.
    let nodes: [NodeStatus] = try await api.list("/api/v1/nodes", limit: 20) {
      NodeStatus(NodeView($0))
    }
    guard !nodes.contains(where: \.ready), let node = nodes.first(where: \.lacksNetwork) else {
      return
    }
    unfinished.append(PendingCondition(name: "", text: "the nodes have no pod network yet"))
    let path = "/api/v1/pods?fieldSelector=spec.nodeName%3D\(node.name.percentEncoded)"
    let known: Set<String> = Set(pods.map(\.uid))
    networkPods = try await api.list(path, PodView.init)
      .filter { $0.usesHostNetwork && !known.contains($0.uid) }
  }
}
