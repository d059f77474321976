// SPDX-License-Identifier: Apache-2.0

package import Artifacts
import Charts
import Components
import Facts
import Manifests
package import PKI
package import Planner
import Resources
package import Spec
import Values

/// Reads the state of hosts and cluster, and compares it with the spec.
///
/// Each host is contacted twice: a probe reads its facts, then an observation reads its resources.
package struct Surveyor: Sendable {
  package internal(set) var cluster: ClusterSpec
  package let state: StateFolder
  package internal(set) var fleet: Fleet
  /// The hosts that have left the spec, as far as they are known.
  let former: Fleet
  package let artifacts: ArtifactStore
  package let events: EventSink
  package let artifactEvents: @Sendable (ArtifactEvent) async -> Void
  let inputs: SurveyInputs
  /// Whether etcd may have no data, because a restore follows.
  package var acceptsLostData = false
  /// Whether no API server has used etcd's data since a restore, so that any release will do.
  package var hasRestoredData = false
  /// Whether objects stay that the spec no longer has, because a restore has brought them back.
  package var keepsObjects = false

  /// Where the cluster's keys and certificates are.
  package var store: any CredentialStore { inputs.credentials }

  /// `inputs` is nil outside simulations.
  package init(
    cluster: ClusterSpec,
    state: StateFolder,
    fleet: Fleet,
    former: Fleet = Fleet(members: []),
    artifacts: ArtifactStore,
    events: @escaping EventSink,
    artifactEvents: @escaping @Sendable (ArtifactEvent) async -> Void,
    inputs: SurveyInputs? = nil
  ) {
    self.cluster = cluster
    self.state = state
    self.fleet = fleet
    self.former = former
    self.artifacts = artifacts
    self.events = events
    self.artifactEvents = artifactEvents
    self.inputs = inputs ?? SurveyInputs(credentials: PKIStore(directory: state.pki))
  }

  /// Reads every host and the running cluster, and makes a plan, without changing anything.
  /// - Throws: `Failure` or `Failures`.
  package func survey() async throws -> Survey {
    let manifestObjects = try await ManifestFiles.read(cluster.manifests, artifacts: artifacts)
    let charts = try await cluster.loadCharts(from: artifacts, progress: artifactEvents)
    let registryFiles = try RegistryFiles(readFor: cluster.registries)
    let (probes, skipped) = try await probeAvailable()
    var facts = probes.mapValues(\.facts)
    let faults = Preflight.faults(
      cluster: cluster,
      facts: facts,
      instanceProblems: probes.compactMapValues(\.instanceProblem)
    )
    guard faults.isEmpty else { throw Failures(faults) }
    try requireNewestState(facts)
    try await fleet.requireFreeVirtualIP(of: cluster, facts: facts)
    let manifests = try probes.mapValues { try Manifest.parse($0.manifest).entries }

    let controlPlane = try await controlPlane(&facts)
    let found = Findings(
      controlPlane: controlPlane,
      facts: facts,
      manifests: manifests,
      objects: manifestObjects,
      charts: charts,
      registryFiles: registryFiles,
      skipped: skipped
    )
    for (index, step) in controlPlane.steps.enumerated() {
      let later = Array(controlPlane.steps.dropFirst(index + 1))
      var survey = try await at(step).survey(found, isLast: later.isEmpty)
      // A node may not have reported its new release yet.
      if survey.plan.isEmpty, !later.isEmpty { continue }
      survey.plan.later = try await upgrades(through: later, after: survey, found)
      try await addMoves(to: &survey.plan, controlPlane.clients)
      survey.plan.warnings += try await upgradeWarnings(
        after: controlPlane.release,
        controlPlane.clients
      )
      survey.isPartial = controlPlane.etcd?.isUnknown == true
      try await addDepartures(to: &survey)
      return survey
    }
    throw Failure(.internalError, "the control plane has no steps")
  }

  /// What a survey has found, whatever release the hosts get.
  struct Findings: Sendable {
    var controlPlane: any ControlPlane
    var facts: [String: HostFacts]
    var manifests: [String: [ManifestEntry]]
    /// The objects of `spec.manifests`.
    var objects: [APIObject]
    var charts: [Chart] = []
    var registryFiles: RegistryFiles
    /// Workers that do not work, with the reason.
    var skipped: [String: Failure]

    /// Those of them that are known to have no node.
    var absent: Set<String> { controlPlane.nodes.map(Set(skipped.keys).subtracting) ?? [] }
  }

  /// The same surveyor for another step of an upgrade.
  func at(_ step: ClusterSpec) -> Surveyor {
    var surveyor = self
    surveyor.cluster = step
    return surveyor
  }

  /// Compares the hosts and the running cluster with `cluster`.
  ///
  /// Add-ons and manifests are for the last step only: they may need APIs of the spec's release.
  private func survey(_ found: Findings, isLast: Bool) async throws -> Survey {
    let (controlPlane, facts, skipped) = (found.controlPlane, found.facts, found.skipped)
    let desired = try await desired(found)
    try await askNewPrograms(desired)
    let observed = try await observe(desired, controlPlane)
    let manifests = found.manifests
    let hosts = try await cluster.hosts.filter { desired[$0.name] != nil }.concurrentMap { host in
      let found = observed[host.name] ?? [:]
      let wanted = (desired[host.name] ?? []).map {
        StagedResource($0.stage, $0.resource.keeping(found[$0.resource.id]))
      }
      return HostState(
        host: host.name,
        desired: wanted,
        observed: found,
        changes: HostScript.changes(
          desired: wanted.map(\.resource),
          observed: found,
          manifest: manifests[host.name] ?? []
        )
      )
    }
    let faults =
      Preflight.readOnlyFaults(of: hosts, facts: facts) + Preflight.expiredKeyFaults(of: hosts)
    guard faults.isEmpty else { throw Failures(faults) }
    let handlers = HandlerFiles(hosts)
    // A restore has stopped the cluster already, so that refusing would not help.
    if !acceptsLostData, !hasRestoredData {
      if !cluster.isEKS, let fault = TrustedAuthority.fault(of: hosts, manifests) { throw fault }
      let faults =
        establishedFaults(hosts, manifests, controlPlane) + hosts.flatMap(Preflight.folderFaults)
        + handlers.faults
      guard faults.isEmpty else { throw Failures(faults) }
    }
    let objects = try objectPlanner(hosts, found, isLast: isLast)
    var plan = try await plan(hosts, objects, controlPlane)
    plan.warnings += Preflight.warnings(
      cluster: cluster,
      facts: facts,
      hosts: hosts,
      manifests: manifests
    )
    if controlPlane.release != cluster.kubernetes.version { plan.former = controlPlane.release }
    plan.warnings += handlers.warnings
    plan.isFirst = facts.values.allSatisfy { $0.manifestCluster == nil }
    plan.skipped = cluster.hosts.compactMap { skipped[$0.name]?.description }
    return Survey(
      cluster: cluster,
      facts: facts,
      manifests: manifests,
      controlPlane: controlPlane,
      hosts: hosts,
      objects: objects,
      plan: plan,
      skipped: Set(skipped.keys),
      absent: found.absent
    )
  }

  func objectPlanner(_ hosts: [HostState], _ found: Findings, isLast: Bool) throws -> ObjectPlanner
  {
    ObjectPlanner(
      cluster: cluster,
      manifests: isLast ? found.objects : nil,
      charts: found.charts,
      podSubnets: found.controlPlane.podSubnets,
      managed: try state.managedNodeLabels(),
      clients: found.controlPlane.clients,
      facts: found.facts,
      hosts: hosts,
      skipped: Set(found.skipped.keys),
      absent: found.absent,
      keepsOthers: keepsObjects
    )
  }

  /// Returns the errors of hosts that would lose their pods or data.
  func establishedFaults(
    _ hosts: [HostState],
    _ manifests: [String: [ManifestEntry]],
    _ controlPlane: any ControlPlane
  ) -> [Failure] {
    var faults: [Failure] = []
    for host in hosts {
      let former = EstablishedHost(
        (manifests[host.host] ?? []).map(\.id),
        observed: host.observed
      )
      var found = Preflight.faults(
        of: host.host,
        in: cluster,
        from: former,
        to: EstablishedHost(host.desired.map(\.resource.id))
      )
      found += controlPlane.faults(of: host, isNode: former.engine != nil)
      // Those of the cluster are the same for each host.
      faults += found.filter { !faults.contains($0) }
    }
    return faults
  }

  private func plan(
    _ hosts: [HostState],
    _ objects: ObjectPlanner,
    _ controlPlane: any ControlPlane
  ) async throws -> ClusterPlan {
    let etcd = controlPlane.etcd
    var changes = try await objectChanges(
      objects,
      apiMayRun: cluster.isEKS || hosts.contains(where: \.mayRunAPIServer)
    )
    if let etcd { changes[.etcd] = etcd.changes }
    let plan = Planner.plan(
      cluster: cluster.name,
      version: cluster.kubernetes.version.description,
      credentials: controlPlane.newCredentials,
      hosts: hosts.map { etcd?.postponed.contains($0.host) == true ? $0.without(.etcd) : $0 },
      objects: changes,
      // etcd allows one learner at a time.
      joining: (etcd?.learners ?? []) + (etcd?.joining ?? []),
      // A member that was alone refuses them until it has restarted.
      joinLast: controlPlane.hasHiddenMember && etcd?.present.count == 1,
      unhealthy: etcd?.unhealthy ?? [],
      leader: etcd?.leader,
      // As long as etcd works, one host at a time does too.
      restartsTogether: controlPlane.hasExpired && etcd?.isUnknown == true,
      workersAtOnce: cluster.upgrade.maxUnavailable
    )
    try etcd?.requireStart(in: plan)
    return plan
  }

  /// Reads the state of each host's resources, and checks the connection of EKS workers to the
  /// cluster.
  private func observe(
    _ desired: [String: [StagedResource]],
    _ controlPlane: any ControlPlane
  ) async throws -> [String: [ResourceID: Observation]] {
    await events(.phase("observe"))
    let seen = try await fleet.all(of: Array(desired.keys)) { member in
      let answer = try await member.access.observe(
        (desired[member.spec.name] ?? []).map(\.resource),
        controlPlane.connectionCheck(of: member.spec.name)
      )
      await events(.hostDone(phase: "observe", host: member.spec.name))
      return answer
    }
    let faults = cluster.hosts.flatMap { seen[$0.name]?.faults ?? [] }
    guard faults.isEmpty else { throw Failures(faults) }
    return seen.mapValues(\.found)
  }
}

extension HostState {
  /// Whether an API server runs on the host, as a service or still as a static pod of kubeadm.
  fileprivate var mayRunAPIServer: Bool {
    let pod = ResourceID(kind: StaticPod.kind, name: APIServer.name)
    return observes(active: "\(APIServer.name).service") || changes.contains { $0.id == pod }
  }

  /// Whether `unit` is active on the host.
  package func observes(active unit: String) -> Bool {
    observed[ResourceID(kind: "unit", name: unit)]?.attributes["active"] == "active"
  }
}
