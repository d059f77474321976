// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Spec
import Values

/// Asks the API how the planned changes will affect pods and clients.
///
/// It covers all steps of a multi-step upgrade, because the user confirms them at once. An API that
/// does not answer is skipped: the run may repair it.
struct ImpactReader {
  let clients: ClusterClients

  func added(to found: ObservedState) async throws -> ObservedState {
    let disrupted = found.disrupted
    var observedState: ObservedState = found.adding(
      warnings: try await staticPodWarnings(disrupted)
    )
    let deletesNodes = observedState.objects[.nodes]?.contains { $0.action == .remove } == true
    if !disrupted.isEmpty || !observedState.departures.isEmpty || !observedState.lostNodes.isEmpty
      || deletesNodes
    {
      observedState = observedState.with(try await nodes(of: observedState.cluster))
      observedState = try await addingMoves(
        leaving: DrainSteps(observedState).leaving,
        to: observedState
      )
    }
    observedState = observedState.adding(warnings: try await upgradeWarnings(observedState))
    observedState = observedState.adding(warnings: try await policyWarnings(observedState))
    guard APIServerSettingChecks(observedState).shrinksRanges else { return observedState }
    let services = try await unlessDown {
      try await clients.withAnyAPI {
        try await $0.list("/api/v1/services", APIServerSettingChecks.Service.init)
      }
    }
    return observedState.with(services: services)
  }

  /// Returns the observed state with the impact of `reset` on pods and volumes; it also works
  /// without the API.
  func added(toReset observedState: ObservedState) async throws -> ObservedState {
    try await ReplacedMachineCheck(clients: clients).run(observedState)
    let leaving = Removal(observedState).nodes
    guard !leaving.isEmpty else { return observedState }
    var moves: ObservedState.Moves = try await nodes(of: observedState.cluster)
    if moves.nodes == nil, moves.blocker == nil { moves.blocker = .noAPI }
    return try await addingMoves(leaving: leaving, to: observedState.with(moves))
  }

  /// Reads the nodes and, on EKS, whether the operator may drain them.
  func nodes(of cluster: ClusterSpec) async throws -> ObservedState.Moves {
    let isAdmin = cluster.manages(.allNodes)
    var moves = ObservedState.Moves()
    do {
      moves.nodes = try await clients.withAnyAPI {
        try await $0.nodes().map(RunningCluster.Node.init)
      }
      if !isAdmin, try await !clients.withAnyAPI({ try await DrainAPI($0).isAllowed() }) {
        moves.blocker = .forbidden
      }
    } catch  where !(error is CancellationError) {
      if !isAdmin, (error as? Failure)?.kind.isAccessDenied == true { moves.blocker = .forbidden }
    }
    return moves
  }

  private func addingMoves(leaving: [String], to observedState: ObservedState) async throws
    -> ObservedState
  {
    guard var moves = observedState.moves, moves.nodes != nil else { return observedState }
    var warnings: [String] = []
    let staying = observedState.names(with: .worker).map(observedState.nodeName)
    do {
      moves.strandedVolumes = try await VolumeReader(clients: clients).losses(
        without: Set(leaving),
        ready: Set((moves.nodes ?? []).filter(\.isReady).map(\.name)),
        canMove: observedState.cluster.manages(.servers) && !Set(staying).isSubset(of: leaving)
      )
    } catch let failure as Failure where failure.kind.isAccessDenied {
      warnings.append("no permission to list volumes, so stranded local volumes go undetected")
    }
    let release = (observedState.route.last ?? observedState.cluster).kubernetes.version
    let steps =
      DrainSteps(observedState).forecast(observedState.disrupted, at: release)
      + Removal(observedState).drains
    let nodes = steps.drained.map(observedState.nodeName).distinct
    let pods = try await unlessDown {
      try await clients.podMoves(of: nodes, ending: Set(leaving), to: staying)
    }
    moves.pods = pods?.leaving.mapValues(\.count)
    return observedState.with(moves).adding(warnings: warnings + (pods?.warnings ?? []))
  }

  /// Warns about static pods that will stop, except kubeadm's, which systemd services replace.
  private func staticPodWarnings(_ plans: [HostPlan]) async throws -> [String] {
    var pods: [String] = []
    for plan in plans where plan.disruptions.contains(.staticPods) {
      let services = plan.changes.filter { $0.id.kind == StaticPod.kind }.map {
        "\($0.id.name)-\(plan.host)"
      }
      let found = try await unlessDown { try await clients.pods(on: [plan.host]) } ?? []
      pods += found.filter { $0.isStatic && !services.contains($0.name) }.map(\.title)
    }
    guard !pods.isEmpty else { return [] }
    return [
      """
      these static pods will stop, because their kubelets no longer read the directory of their \
      manifests: 
      """
        + NameList.of(pods.sorted())
    ]
  }

  private func policyWarnings(_ observedState: ObservedState) async throws -> [String] {
    let firewall: String? =
      observedState.cluster.network.hasPodFirewall
      ? nil : PolicyEnforcement.firewallWarning(observedState.hosts, facts: observedState.facts)
    guard
      let change = PolicyEnforcement(
        observedState.hosts,
        engine: observedState.cluster.network.policy
      )
    else {
      return [firewall].compactMap(\.self)
    }
    let path = "/apis/networking.k8s.io/v1/networkpolicies"
    let policies = try await unlessDown { try await clients.withAnyAPI { try await $0.list(path) } }
    let names = policies?.map { policy in
      ["namespace", "name"].compactMap { policy["metadata"]?[$0]?.string }.joined(separator: "/")
    }
    return [firewall, change.warning(about: names)].compactMap(\.self)
  }

  private func upgradeWarnings(_ observedState: ObservedState) async throws -> [String] {
    let cluster = observedState.route.last ?? observedState.cluster
    let wanted = cluster.kubernetes.version.minor
    guard let previous = observedState.release?.minor, previous < wanted else { return [] }
    var found: Set<RemovedAPI> = []
    for host in observedState.names(with: .controlPlane) {
      let used = try await unlessDown {
        try await clients.withAPI(of: host) { try await ServerMetrics($0).removedAPIs() }
      }
      found.formUnion(used ?? [])
    }
    let removed: [String] = found.filter { $0.removedIn > previous && $0.removedIn <= wanted }
      .sorted()
      .map { "clients use \($0.name), which Kubernetes \($0.removedIn) no longer has" }
    return UpgradeChecks.upgradeWarnings(cluster, from: previous)
      + UpgradeChecks.seLinuxWarnings(observedState, from: previous) + removed
  }
}

extension RunningCluster.Node {
  init(_ node: NodeStatus) {
    self.init(
      name: node.name,
      address: node.internalIP.flatMap { PerFamily(text: $0) },
      podSubnet: node.podCIDR.flatMap { PerFamily(text: $0) },
      kubelet: KubernetesVersion.reported(node.kubeletVersion),
      isReady: node.ready
    )
    taints = node.taints
    isSchedulable = node.isSchedulable
    isCordonedByRun = node.isDrained
    maxPods = node.maxPods
    providerID = node.providerID
    engine = RuntimeEngine(
      rawValue: String(node.runtime.prefix { $0 != ":" }).replacing("-", with: "")
    )
  }
}

/// Returns nil instead of an error.
/// - Throws: only cancellation.
func unlessDown<Result: Sendable>(_ ask: () async throws -> Result) async throws -> Result? {
  do { return try await ask() } catch  where !(error is CancellationError) { return nil }
}
