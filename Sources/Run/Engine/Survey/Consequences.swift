// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Spec
import Values

/// Asks the API what the changes of a survey mean for pods and clients.
///
/// This includes the later upgrades, because users agree to all at once. An API that does not
/// answer is skipped: the run may repair it.
struct Consequences {
  let clients: ClusterClients

  func add(to survey: inout Survey) async throws {
    let disrupted = survey.disrupted
    try await addEndingStaticPods(disrupted, to: &survey)
    let deletesNodes = survey.objects[.nodes]?.contains { $0.action == .remove } == true
    if !disrupted.isEmpty || !survey.departures.isEmpty || !survey.lostNodes.isEmpty || deletesNodes
    {
      try await addNodes(to: &survey)
      try await addMoves(leaving: Drains(survey).leaving, to: &survey)
    }
    try await addRemovedAPIs(to: &survey)
    try await addPolicies(to: &survey)
    guard ServerChanges(survey).shrinksRanges else { return }
    let services = try await unlessDown {
      try await clients.withAnyAPI {
        try await $0.list("/api/v1/services", ServerChanges.Service.init)
      }
    }
    survey.services = services ?? []
  }

  /// Adds what `reset` does to pods and volumes; it also works without the API.
  func addReset(to survey: inout Survey) async throws {
    let nodes = Removal(survey).nodes
    guard !nodes.isEmpty else { return }
    try await addNodes(to: &survey)
    if survey.nodes == nil, survey.drainObstacle == nil { survey.drainObstacle = .noAPI }
    try await addMoves(leaving: nodes, to: &survey)
  }

  /// Reads the nodes, and whether an operator of EKS may drain them.
  func addNodes(to survey: inout Survey) async throws {
    let isAdmin = survey.cluster.manages(.allNodes)
    do {
      survey.nodes = try await clients.withAnyAPI {
        try await $0.nodes().map(RunningCluster.Node.init)
      }
      if !isAdmin, try await !clients.withAnyAPI({ try await $0.allowsDrains() }) {
        survey.drainObstacle = .forbidden
      }
    } catch  where !(error is CancellationError) {
      if !isAdmin, (error as? Failure)?.kind.isAccessDenied == true {
        survey.drainObstacle = .forbidden
      }
    }
  }

  private func addMoves(leaving: [String], to survey: inout Survey) async throws {
    guard survey.nodes != nil else { return }
    do {
      survey.strandedVolumes = try await clients.volumes(strandedWithout: Set(leaving))
    } catch let failure as Failure where failure.kind.isAccessDenied {
      survey.warnings.append("you may not list volumes, so local ones may be stranded unnoticed")
    }
    let release = (survey.route.last ?? survey.cluster).kubernetes.version
    let steps = Drains(survey).forecast(survey.disrupted, at: release) + Removal(survey).drains
    let nodes = steps.drained.map(survey.nodeName).distinct
    let staying = survey.names(with: .worker).map(survey.nodeName)
    let moves = try await unlessDown {
      try await clients.podMoves(of: nodes, ending: Set(leaving), to: staying)
    }
    survey.movingPods = moves?.leaving.mapValues(\.count) ?? [:]
    survey.warnings += moves?.warnings ?? []
  }

  /// Those of kubeadm's control plane become services.
  private func addEndingStaticPods(_ plans: [HostPlan], to survey: inout Survey) async throws {
    var pods: [String] = []
    for plan in plans where plan.disruptions.contains(.staticPods) {
      let services = plan.changes.filter { $0.id.kind == StaticPod.kind }.map {
        "\($0.id.name)-\(plan.host)"
      }
      let found = try await unlessDown { try await clients.pods(on: [plan.host]) } ?? []
      pods += found.filter { $0.isStatic && !services.contains($0.name) }.map(\.title)
    }
    guard !pods.isEmpty else { return }
    survey.warnings.append(
      "these static pods end, because their kubelets no longer read the folder of their manifests: "
        + ShortList.of(pods.sorted())
    )
  }

  private func addPolicies(to survey: inout Survey) async throws {
    if let warning = PolicyEnforcement.firewallWarning(survey.hosts, facts: survey.facts) {
      survey.warnings.append(warning)
    }
    guard let change = PolicyEnforcement(survey.hosts, engine: survey.cluster.network.policy) else {
      return
    }
    let path = "/apis/networking.k8s.io/v1/networkpolicies"
    let policies = try await unlessDown { try await clients.withAnyAPI { try await $0.list(path) } }
    let names = policies?.map { policy in
      ["namespace", "name"].compactMap { policy["metadata"]?[$0]?.string }.joined(separator: "/")
    }
    if let warning = change.warning(about: names) { survey.warnings.append(warning) }
  }

  private func addRemovedAPIs(to survey: inout Survey) async throws {
    let cluster = survey.route.last ?? survey.cluster
    let wanted = cluster.kubernetes.version.minor
    guard let former = survey.release?.minor, former < wanted else { return }
    var found: Set<RemovedAPI> = []
    for host in survey.names(with: .controlPlane) {
      let used = try await unlessDown {
        try await clients.withAPI(of: host) { try await $0.removedAPIs() }
      }
      found.formUnion(used ?? [])
    }
    survey.warnings += UpgradeChecks.upgradeWarnings(cluster, from: former)
    survey.warnings += found.filter { $0.removedIn > former && $0.removedIn <= wanted }.sorted()
      .map { "clients use \($0.name), which Kubernetes \($0.removedIn) no longer has" }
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
    (taints, isSchedulable, isCordonedByRun) = (node.taints, node.isSchedulable, node.isDrained)
    maxPods = node.maxPods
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
