// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import Components
package import Facts
import Manifests
import Objects
package import Planner
import Resources
import Spec
import Values

/// Reads the state directory, the hosts and the cluster into an `ObservedState`, and changes
/// nothing.
///
/// Each phase depends on the earlier ones, so a failed `PreflightCheck` stops the reading early.
/// Each host is contacted twice: a probe reads its facts, and an observation reads its resources.
package struct Observer: Sendable {
  let stateReader: StateReader
  let run: RunContext

  private var intent: Intent { run.intent }
  private var cluster: ClusterSpec { stateReader.cluster }
  private var state: StateDirectory { stateReader.state }
  private var machines: HostObserver { HostObserver(stateReader: stateReader, run: run) }
  private var content: ResourceObserver { ResourceObserver(stateReader: stateReader, run: run) }
  private var api: ObjectObserver { ObjectObserver(stateReader: stateReader, run: run) }

  /// - Throws: `Failure` or `Failures`.
  package func observe() async throws -> ObservedCluster {
    switch intent.reading {
    case .credentials: try await skippingMembers { try await $0.observeCredentials() }
    // The caller of a join handles the failures of its machines.
    case .newcomers: try await observeNewcomers()
    case .everything: try await skippingMembers { try await $0.observeEverything() }
    }
  }

  /// Reads only the state directory.
  func records() throws -> ObservedState { try machines.records() }

  /// Loads the spec's manifests and charts.
  func namedObjects() async throws -> ([APIObject]?, [Chart]) { try await api.namedObjects() }

  /// Reads and checks only the records and the facts of the hosts.
  func hosts() async throws -> ObservedState {
    try await skippingMembers { try await $0.machines.checkedHosts() }
  }

  private func skippingMembers<Value>(_ read: (Self) async throws -> Value) async throws -> Value {
    try await cluster.skippingMembers(besides: run.failed) { all in
      try await read(stateReader.observer(for: run.with(failed: all)))
    }
  }

  private func observeEverything() async throws -> ObservedCluster {
    guard run.scope == .everything else { return try await observe([], []) }
    let named: (manifests: [APIObject]?, charts: [Chart])
    do {
      named = intent.order == .start ? (nil, []) : try await namedObjects()
    } catch  where Failures(in: error).areDownloads {
      guard intent.appliesSpec, try state.etcd().isFormed else { throw error }
      let failures: [Failure] = Failures(in: error).failures
      let rest: Self = stateReader.observer(for: run.with(applicationFailures: failures))
      let found: ObservedCluster = try await rest.observe([], [])
      // If the pod network comes from the manifests and charts that failed to download, continue
      // only when the API is down, so that this run can repair it.
      guard !cluster.needsPodNetwork || found.observedState.running?.nodes == nil else {
        throw error
      }
      return found
    }
    return try await observe(named.manifests, named.charts)
  }

  private func observe(_ manifests: [APIObject]?, _ charts: [Chart]) async throws -> ObservedCluster
  {
    let files = try RegistryFiles(readFor: cluster.registries)
    let (found, controlPlane) = try await machines.hostsAndControlPlane()
    var observedState = found
    // Do not upgrade without the charts: their compatibility with the release cannot be checked.
    if !run.applicationFailures.isEmpty, observedState.release != cluster.kubernetes.version {
      throw Failures(run.applicationFailures)
    }
    if run.scope == .infrastructure, intent.appliesSpec, !cluster.allCharts.isEmpty,
      let release = observedState.release, release.minor != cluster.kubernetes.version.minor
    {
      throw Failure(
        .state,
        "the spec has an upgrade from \(release), which must include its charts",
        remedy: Remedy(
          "run `kubewright up` first, or \(.setRelease(release.minor)); then \(.runAgain)"
        )
      )
    }
    let clients = controlPlane.clients
    if intent.appliesSpec, let running = observedState.release {
      try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: manifests ?? [])
        .checkUpgrade(from: running, through: observedState.route.map(\.kubernetes.version))
    }
    var objects: ObjectReader
    // Skip upgrade steps that have nothing left to change. A finished step can still be on the
    // upgrade path if a node has not reported its new release yet.
    repeat {
      observedState = observedState.advanced()
      let members: MemberNaming = observedState.route.isEmpty ? run.naming : .content
      let wanted = try await content.desired(observedState, controlPlane, files, members)
      // API objects depend on the hosts' desired state but not on their actual state, so the API
      // and the hosts are read concurrently.
      observedState = observedState.with(
        hosts: wanted.map { HostState(host: $0, desired: $1, observed: [:], changes: []) }
      )
      let early = try api.reader(observedState, manifests, charts, clients)
      let server = observedState.running?.answeringServer
      async let known = early.differences(on: server)
      observedState = observedState.with(hosts: try await content.hostStates(wanted, observedState))
      try PreflightCheck.check(.resources, of: observedState, for: intent)
      objects = try api.reader(observedState, manifests, charts, clients)
      let differences = try await api.changes(&objects, observedState, known: known)
      observedState = observedState.with(ObservedState.Comparison(changes: differences))
    } while !observedState.hasDifferences && !observedState.route.isEmpty
    let comparison = ObservedState.Comparison(
      changes: observedState.objects,
      skipped: objects.skippedObjects.reasons + run.applicationFailures,
      bringsNetwork: objects.bringsNetwork,
      // Only `up` needs this to trigger a follow-up plan; a restore always makes one.
      isPartial: objects.isBlind && observedState.running != nil && intent.appliesSpec,
      scope: run.scope
    )
    var warnings: [String] = try await objects.warnings()
    if run.scope == .everything { warnings += cluster.poolWarnings(among: manifests ?? []) }
    warnings += PresetOutages.warnings(of: observedState.objects[.addons] ?? [])
    if intent.appliesSpec {
      warnings +=
        UpgradeChecks.endOfLifeWarnings(observedState, at: .now()) + cluster.idleVersionWarnings
    }
    observedState = observedState.with(comparison).adding(warnings: warnings)
    var next = observedState
    while !next.route.isEmpty {
      next = next.advanced()
      next = next.with(
        hosts: next.upgraded(to: try await content.desired(next, controlPlane, files, .content))
      )
      try PreflightCheck.check(.laterUpgrade, of: next, for: intent)
      var changed: [ObjectChange] = []
      if next.route.isEmpty {
        (changed, warnings) = try await api.reader(next, manifests, charts, clients)
          .laterChanges(from: observedState.release ?? observedState.cluster.kubernetes.version)
        observedState = observedState.adding(warnings: warnings)
      }
      observedState = observedState.followed(by: next, objects: changed)
    }
    let removed = DepartedHosts(state: state, fleet: stateReader.previous, clients: clients)
    observedState = observedState.with(try await removed.leaving(observedState))
    observedState = try await ImpactReader(clients: clients).added(to: observedState)
    return ObservedCluster(
      observedState: observedState,
      objects: objects,
      controlPlane: controlPlane,
      holdsNodes: !intent.followsRestore
    )
  }

  /// Reads only the credentials on the hosts, and the services that use them.
  private func observeCredentials() async throws -> ObservedCluster {
    let (found, controlPlane) = try await machines.hostsAndControlPlane()
    var observedState: ObservedState = found.advanced()
    observedState = observedState.with(
      hosts: try await resources(in: .credentials, observedState, controlPlane)
    )
    try PreflightCheck.check(.resources, of: observedState, for: intent)
    let objects = try api.reader(observedState, [], [], controlPlane.clients)
    observedState = Renewal.narrowed(observedState)
    // Check RBAC if workers once shared keys. After `state recover` that is unknown, so check too.
    if objects.spec.sharedKeys.wereIssued || observedState.recovery != nil,
      observedState.hasDifferences
    {
      let rights: [ObjectChange] = try await objects.missingRights()
      observedState = observedState.with(ObservedState.Comparison(changes: [.objects: rights]))
    }
    return ObservedCluster(
      observedState: observedState,
      objects: objects,
      controlPlane: controlPlane
    )
  }

  /// Reads the joining machines and the servers in full, and only the node lists on other workers.
  private func observeNewcomers() async throws -> ObservedCluster {
    let (found, controlPlane) = try await machines.hostsAndControlPlane()
    var observedState: ObservedState = found.advanced()
    let files: RegistryFiles = try RegistryFiles(readFor: cluster.registries)
    let wanted: [String: [StagedResource]] = try await content.desired(
      observedState,
      controlPlane,
      files,
      run.naming
    )
    observedState = observedState.with(hosts: try await content.hostStates(wanted, observedState))
    let new: [HostState] = observedState.hosts.filter { observedState.newcomers.contains($0.host) }
    try PreflightCheck.check(.resources, of: observedState.with(hosts: new), for: intent)
    observedState = JoinScope.narrowed(observedState)
    var objects: ObjectReader = try api.reader(observedState, [], [], controlPlane.clients)
    let all: [Stage: [ObjectChange]] = try await api.changes(&objects, observedState, known: nil)
    observedState = observedState.with(
      ObservedState.Comparison(
        changes: JoinScope.narrowed(all, in: observedState),
        scope: .infrastructure
      )
    )
    observedState = try await ImpactReader(clients: controlPlane.clients).added(to: observedState)
    return ObservedCluster(
      observedState: observedState,
      objects: objects,
      controlPlane: controlPlane
    )
  }

  func resources(
    in scope: HostContext.Scope,
    _ observedState: ObservedState,
    _ controlPlane: any ControlPlane
  )
    async throws -> [HostState]
  {
    let pairs = try await stateReader.renderer.contexts(in: scope, observedState, controlPlane)
      .concurrentMap { ($0.host.name, try stateReader.inputs.resources($0)) }
    return try await content.hostStates(Dictionary(uniqueKeysWithValues: pairs), observedState)
  }

  /// Reads the hosts that are to be reset, which works without credentials and without the cluster.
  package func observe(leaving hosts: [String]) async throws -> ObservedCluster {
    var observedState = try records()
    let probes = try await stateReader.probe.all(hosts)
    let facts: [String: HostFacts] = probes.mapValues(\.facts)
    let originals: [String: HostFacts] = try await stateReader.probe.originals(of: facts)
    observedState = observedState.with(ObservedState.Machines(facts: facts, originals: originals))
    try PreflightCheck.check(.answers, of: observedState, for: intent)
    let departures: [HostRemoval] = try state.departures(of: cluster.hosts, probes)
    observedState = observedState.with(ObservedState.Leaving(departures: departures))
    let clients: ClusterClients
    do {
      clients = try await stateReader.recordedControlPlane().clients
    } catch  where !(error is CancellationError) {
      let failure = error as? Failure ?? Failure(.step, "\(error)")
      clients = ClusterClients(cluster: cluster, unavailable: failure)
    }
    observedState = try await ImpactReader(clients: clients).added(toReset: observedState)
    return ObservedCluster(
      observedState: observedState,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Checks the credentials of the state directory against the facts of hosts.
  package func checkKeys(with facts: [String: HostFacts]) async throws {
    let keys: ObservedState.Keys? = try await stateReader.recordedControlPlane().keys
    let blank = ObservedState(cluster, record: ObservedState.Record(directory: state.path))
    try PreflightCheck.check(.keys, of: blank.with(facts: facts).with(keys), for: intent)
  }

  /// Adds the hosts' resources to their facts, without querying etcd or the API.
  package func observeHosts(of preflight: ObservedState) async throws -> ObservedCluster {
    let (drafted, controlPlane) = try await cluster.controlPlaneType.read(
      .draft(intent),
      after: preflight,
      stateReader
    )
    let files = try RegistryFiles(readFor: cluster.registries)
    let wanted = try await content.desired(drafted, controlPlane, files, run.naming)
    let observedState: ObservedState = drafted.with(
      hosts: try await content.hostStates(wanted, drafted)
    )
    let objects = try api.reader(observedState, [], [], controlPlane.clients)
    return ObservedCluster(
      observedState: observedState,
      objects: objects,
      controlPlane: controlPlane
    )
  }
}
