// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Findings
import Manifests
import Values

/// The effect on pods of draining their nodes one after the other.
struct DrainImpact: Sendable, Equatable {
  /// The pods that are evicted and can start on another node, by node.
  private(set) var leaving: [String: [NodePod]] = [:]
  private(set) var warnings: [String] = []

  /// Predicts the effect of draining `nodes`, of which those in `ending` leave the cluster.
  ///
  /// `room` and `taints` are the capacity and taints of the remaining nodes; `room` is nil if new
  /// nodes will join. `blocked` maps pods whose disruption budget forbids eviction now to the
  /// reason. `cordoned` names the nodes that stay cordoned.
  init(
    of nodes: [String],
    ending: Set<String> = [],
    isReboot: Bool = false,
    pods: [NodePod],
    room: [String: NodeResources]?,
    taints: [String: Set<String>] = [:],
    cordoned: Set<String> = [],
    volumes: [NodeVolume] = [],
    blocked: [String: String]
  ) {
    let byNode = Dictionary(grouping: pods, by: \.node)
    let bound: Set<String> = volumes.claims(onlyOn: cordoned)
    func remains(_ pod: NodePod) -> Bool {
      pod.moves && !isReboot && cordoned.contains(pod.node) && pod.needsNode(bound)
    }
    var evicted: [NodePod] = []
    var stopping: [NodePod] = []
    for (node, own) in byNode where nodes.contains(node) {
      // The other nodes that are drained come back, unless they leave the cluster.
      let pinned: Set<String> = volumes.claims(onlyOn: ending.union([node]))
      let going: [NodePod] = own.filter { $0.moves && !remains($0) }
      evicted += going
      stopping += going.filter { $0.needsNode(pinned) }
      leaving[node] = going.filter { !$0.needsNode(pinned) }
    }
    warn(stop: "until their node is back", stopping.filter { !ending.contains($0.node) })
    warn(stop: "and stay Pending", stopping.filter { ending.contains($0.node) })
    if !cordoned.isEmpty {
      warnings.append(
        """
        these nodes were cordoned before, and stay cordoned; pods that fit nowhere else wait for \
        `kubectl uncordon`: 
        """
          + NameList.of(cordoned.sorted())
      )
    }
    warn(
      "need their cordoned node, so they stay there and may restart",
      pods.filter(remains).map(\.title)
    )
    let alone = nodes.flatMap { byNode[$0] ?? [] }
      .filter { !$0.isFinished && !$0.isBound && !$0.hasController }
    warn(
      "have no controller, so they "
        + (isReboot
          ? "stop with their host, and may not start again" : "stay on their node and may restart"),
      alone.filter { !ending.contains($0.node) }.map(\.title)
    )
    warn(
      "have no controller, so they are deleted with their node",
      alone.filter { ending.contains($0.node) }.map(\.title)
    )
    warn(
      "belong to Jobs, which fail permanently if their backoffLimit is used up",
      evicted.filter { $0.controller?.kind == "Job" }.map(\.title)
    )
    warn("lose the data in their emptyDir volumes", evicted.filter(\.hasLocalData).map(\.title))
    warn(
      "cannot be evicted now, and the drain waits for them unless --tolerate names their workload",
      evicted.compactMap { pod in blocked[pod.title].map { "\(pod.title) (\($0))" } }
    )
    guard var free = room else { return }
    for pod in pods where !pod.isFinished {
      free[pod.node] = free[pod.node].map { $0 - pod.requests }
    }
    let tight = nodes.filter { node in
      let needed = (leaving[node] ?? []).reduce(NodeResources()) { $0 + $1.requests }
      let tolerated = taints[node] ?? []
      let others = free.filter { $0.key != node && (taints[$0.key] ?? []).isSubset(of: tolerated) }
        .values.reduce(NodeResources(), +)
      return needed.cpus > others.cpus || needed.memory > others.memory
    }
    if !tight.isEmpty {
      warnings.append(
        """
        the other nodes have too little capacity for the pods of \(NameList.of(tight)): some will \
        stay Pending
        """
          + (ending.isSuperset(of: tight) ? "" : " until their node is back")
      )
    }
  }

  /// Names all of the pods, because each may be an outage.
  private mutating func warn(stop duration: String, _ pods: [NodePod]) {
    guard !pods.isEmpty else { return }
    let names: String = pods.map(\.title).sorted().joined(separator: ", ")
    warnings.append(
      "these pods cannot move, because of a local volume or a nodeSelector, so they stop \(duration): \(names)"
    )
  }

  private mutating func warn(_ what: String, _ pods: [String]) {
    guard !pods.isEmpty else { return }
    warnings.append("these pods \(what): \(NameList.of(pods.sorted()))")
  }
}

extension ClusterClients {
  /// Predicts the effect of draining `nodes`; `ending` names the nodes that also leave the cluster.
  ///
  /// The pods are rescheduled onto the nodes in `staying`.
  func podMoves(
    of nodes: [String],
    ending: Set<String>,
    to staying: [String],
    isReboot: Bool = false
  ) async throws -> DrainImpact {
    guard !nodes.isEmpty else { return DrainImpact(of: [], pods: [], room: [:], blocked: [:]) }
    return try await withAnyAPI { api in
      // Finished pods are not evicted and use no capacity, and Jobs leave thousands of them.
      let unfinished: String = "status.phase!=Succeeded,status.phase!=Failed".percentEncoded
      let pods = try await api.skim("/api/v1/pods?fieldSelector=\(unfinished)") {
        NodePod(PodView($0))
      }
      let room = try await api.skim("/api/v1/nodes") { node in
        (NodeStatus(NodeView(node)), NodeResources(NodeView(node).status["allocatable"]))
      }
      var blocked: [String: String] = [:]
      let strict = try await DrainAPI(api).namespacesWithoutSpareDisruptions()
      let doubtful = pods.filter {
        $0.moves && !$0.isCrashing && nodes.contains($0.node) && strict.contains($0.namespace)
      }
      for pod in doubtful.prefix(Self.mostDryRuns) {
        blocked[pod.title] = try await DrainAPI(api).refusal(toEvict: pod)
      }
      let free = Dictionary(
        room.filter { $0.0.ready && $0.0.isSchedulable && !ending.contains($0.0.name) }
          .map { ($0.0.name, $0.1) },
        uniquingKeysWith: { first, _ in first }
      )
      let areAllThere = Set(room.map(\.0.name)).isSuperset(of: staying)
      let cordoned: Set<String> = Set(room.map(\.0).filter(\.isCordonedByOthers).map(\.name))
        .intersection(nodes).subtracting(ending)
      return DrainImpact(
        of: nodes,
        ending: ending,
        isReboot: isReboot,
        pods: pods,
        room: areAllThere ? free : nil,
        taints: Dictionary(
          room.map { ($0.0.name, $0.0.taints) },
          uniquingKeysWith: { first, _ in first }
        ),
        cordoned: cordoned,
        volumes: try await VolumeReader(clients: self).visibleVolumes(),
        blocked: blocked
      )
    }
  }

  private static let mostDryRuns = 100
}

extension KubernetesAPI {
  /// Whether the API server supports dry runs.
  func supportsDryRuns() async throws -> Bool {
    try await release().map { Catalog.standard.has(.serverDryRun, at: $0.minor) } ?? true
  }
}

extension DrainAPI {
  /// Returns why the pod cannot be evicted now, and leaves it running.
  ///
  /// A server without dry runs is not asked, because it could evict the pod.
  func refusal(toEvict pod: NodePod) async throws -> String? {
    guard try await api.supportsDryRuns() else { return nil }
    return try await evict(pod, isDryRun: true)
  }

  /// Whether the operator has the permissions that a drain needs.
  func isAllowed() async throws -> Bool {
    let requests: [JSONValue] = [
      ["verb": "list", "resource": "pods"], ["verb": "patch", "resource": "nodes"],
      ["verb": "create", "resource": "pods", "subresource": "eviction"],
    ]
    for request in requests {
      let review = try await api.create(
        ["spec": ["resourceAttributes": request]],
        in: "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
      )
      if review["status"]?["allowed"]?.bool == false { return false }
    }
    return true
  }

  /// The namespaces in which a disruption budget allows no eviction now.
  fileprivate func namespacesWithoutSpareDisruptions() async throws -> Set<String> {
    for version in ["v1", "v1beta1"] {
      let budgets = try await api.list(
        "/apis/policy/\(version)/poddisruptionbudgets",
        ObjectView.init
      )
      guard !budgets.isEmpty else { continue }
      return Set(budgets.filter { $0.status["disruptionsAllowed"] == 0 }.map(\.namespace))
    }
    return []
  }
}
