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
package import Values

/// Reads the state directory, the hosts and the cluster into an `ObservedState`, and changes
/// nothing.
///
/// Each phase depends on the earlier ones, so a failed `PreflightCheck` stops the reading early.
/// Each host is contacted twice: a probe reads its facts, and an observation reads its resources.
package struct Observer: Sendable {
  let stateReader: StateReader
  let intent: Intent
  /// The previous addresses of hosts that an earlier plan of the run has moved.
  package var moved: [String: IPAddress] = [:]
  package var naming = MemberNaming.archive
  /// The workers on which this run has failed, and which it skips from now on.
  package var failed: [String: Failure] = [:]
  package var scope: PlanScope = .everything
  /// The workers to rebuild, in addition to the workers with an unfinished rebuild from an earlier
  /// run.
  package var rebuilds: [String] = []
  /// Why the run skips manifests and charts from now on.
  package var applicationFailures: [Failure] = []

  private var cluster: ClusterSpec { stateReader.cluster }
  private var state: StateDirectory { stateReader.state }
  private var events: EventSink { stateReader.events }

  /// - Throws: `Failure` or `Failures`.
  package func observe() async throws -> ObservedCluster {
    switch intent.reading {
    case .credentials: try await skippingMembers { try await $0.observeCredentials() }
    // The caller of a join handles the failures of its machines.
    case .newcomers: try await observeNewcomers()
    case .everything: try await skippingMembers { try await $0.observeEverything() }
    }
  }

  /// Reads and checks only the records and the facts of the hosts.
  func hosts() async throws -> ObservedState {
    try await skippingMembers { try await $0.checkedHosts() }
  }

  private func skippingMembers<Value>(_ read: (Self) async throws -> Value) async throws -> Value {
    try await cluster.skippingMembers(besides: failed) { all in
      var observer: Self = self
      observer.failed = all
      return try await read(observer)
    }
  }

  private func observeEverything() async throws -> ObservedCluster {
    guard scope == .everything else { return try await observe([], []) }
    let named: (manifests: [APIObject]?, charts: [Chart])
    do {
      named = intent.order == .start ? (nil, []) : try await namedObjects()
    } catch  where Failures(in: error).areDownloads {
      guard intent.appliesSpec, try state.etcd().isFormed else { throw error }
      var rest: Self = self
      rest.scope = .infrastructure
      rest.applicationFailures = Failures(in: error).failures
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
    let (found, controlPlane) = try await hostsAndControlPlane()
    var observedState = found
    // Do not upgrade without the charts: their compatibility with the release cannot be checked.
    if !applicationFailures.isEmpty, observedState.release != cluster.kubernetes.version {
      throw Failures(applicationFailures)
    }
    if scope == .infrastructure, intent.appliesSpec, !cluster.allCharts.isEmpty,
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
      let members: MemberNaming = observedState.route.isEmpty ? naming : .content
      let wanted = try await desired(observedState, controlPlane, files, members)
      // API objects depend on the hosts' desired state but not on their actual state, so the API
      // and the hosts are read concurrently.
      observedState = observedState.with(
        hosts: wanted.map { HostState(host: $0, desired: $1, observed: [:], changes: []) }
      )
      let early = try objectReader(observedState, manifests, charts, clients)
      let server = observedState.running?.answeringServer
      async let known = early.differences(on: server)
      observedState = observedState.with(hosts: try await resources(wanted, observedState))
      try PreflightCheck.check(.resources, of: observedState, for: intent)
      objects = try objectReader(observedState, manifests, charts, clients)
      let differences = try await changes(&objects, observedState, known: known)
      observedState = observedState.with(ObservedState.Comparison(changes: differences))
    } while !observedState.hasDifferences && !observedState.route.isEmpty
    let comparison = ObservedState.Comparison(
      changes: observedState.objects,
      skipped: objects.skippedObjects.reasons + applicationFailures,
      bringsNetwork: objects.bringsNetwork,
      // Only `up` needs this to trigger a follow-up plan; a restore always makes one.
      isPartial: objects.isBlind && observedState.running != nil && intent.appliesSpec,
      scope: scope
    )
    var warnings: [String] = try await objects.warnings()
    if scope == .everything { warnings += cluster.poolWarnings(among: manifests ?? []) }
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
        hosts: next.upgraded(to: try await desired(next, controlPlane, files, .content))
      )
      try PreflightCheck.check(.laterUpgrade, of: next, for: intent)
      var changed: [ObjectChange] = []
      if next.route.isEmpty {
        changed = try await objectReader(next, manifests, charts, clients)
          .laterChanges(from: observedState.release ?? observedState.cluster.kubernetes.version)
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
    let (found, controlPlane) = try await hostsAndControlPlane()
    var observedState: ObservedState = found.advanced()
    observedState = observedState.with(
      hosts: try await resources(in: .credentials, observedState, controlPlane)
    )
    try PreflightCheck.check(.resources, of: observedState, for: intent)
    let objects = try objectReader(observedState, [], [], controlPlane.clients)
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
    let (found, controlPlane) = try await hostsAndControlPlane()
    var observedState: ObservedState = found.advanced()
    let files: RegistryFiles = try RegistryFiles(readFor: cluster.registries)
    let wanted: [String: [StagedResource]] = try await desired(
      observedState,
      controlPlane,
      files,
      naming
    )
    observedState = observedState.with(hosts: try await resources(wanted, observedState))
    let new: [HostState] = observedState.hosts.filter { observedState.newcomers.contains($0.host) }
    try PreflightCheck.check(.resources, of: observedState.with(hosts: new), for: intent)
    observedState = JoinScope.narrowed(observedState)
    var objects: ObjectReader = try objectReader(observedState, [], [], controlPlane.clients)
    let all: [Stage: [ObjectChange]] = try await changes(&objects, observedState, known: nil)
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
    return try await resources(Dictionary(uniqueKeysWithValues: pairs), observedState)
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

  func records() throws -> ObservedState {
    if intent.order != .removal { try cluster.requireAddresses() }
    let sharedVersion = try state.sharedVersion()
    let etcd = try state.etcd()
    let stored = try state.read()
    if intent.order != .removal { try stored.requireUnrevoked(cluster.hosts) }
    let record = ObservedState.Record(
      directory: state.path,
      lacksKeys: cluster.manages(.keys) && !state.hasAuthorities,
      sharedVersion: sharedVersion,
      isShared: try state.shared() != nil,
      etcd: etcd,
      owner: stateReader.owner,
      machines: stored.machines(at: cluster.hosts),
      changedWorkers: stored.changedWorkers,
      baselines: stored.baselines ?? [:],
      uncheckedServices: stored.uncheckedServices ?? [],
      reboot: stored.reboot,
      restore: stored.unfinishedRestore,
      recovery: stored.recovery
    )
    return ObservedState(cluster, record: record)
  }

  /// Adds the hosts' resources to their facts, without querying etcd or the API.
  package func observeHosts(of preflight: ObservedState) async throws -> ObservedCluster {
    let (drafted, controlPlane) = try await cluster.controlPlaneType.read(
      .draft(intent),
      after: preflight,
      stateReader
    )
    let files = try RegistryFiles(readFor: cluster.registries)
    let wanted = try await desired(drafted, controlPlane, files, naming)
    let observedState: ObservedState = drafted.with(hosts: try await resources(wanted, drafted))
    let objects = try objectReader(observedState, [], [], controlPlane.clients)
    return ObservedCluster(
      observedState: observedState,
      objects: objects,
      controlPlane: controlPlane
    )
  }

  func namedObjects() async throws -> ([APIObject]?, [Chart]) {
    (
      try await ManifestFiles.read(cluster.manifests, artifacts: stateReader.artifacts),
      try await charts()
    )
  }

  private func charts() async throws -> [Chart] {
    if let charts = stateReader.inputs.charts { return charts(cluster) }
    return try await cluster.loadCharts(
      from: stateReader.artifacts,
      progress: stateReader.artifactEvents
    )
  }

  private func hostsAndControlPlane() async throws -> (ObservedState, any ControlPlane) {
    // Probe only recorded addresses. A new one may belong to an unrelated machine, and SSH has not
    // verified its host key yet.
    let recorded = Set(((try? state.knownHosts()) ?? []).map(\.nodeIP))
    let hosts = cluster.hosts.filter { recorded.contains($0.nodeIP) }
    return try await DirectPortProbe.trying(hosts, apiPort: cluster.controlPlane.port) {
      () async throws -> (ObservedState, any ControlPlane) in
      try await cluster.controlPlaneType.read(.live(intent), after: checkedHosts(), stateReader)
    }
  }

  private func checkedHosts() async throws -> ObservedState {
    var observedState = try records()
    var addresses: [String: IPAddress] = moved
    for known in try state.knownHosts()
    where cluster.hosts.contains(where: { $0.name == known.name && $0.nodeIP != known.nodeIP }) {
      addresses[known.name] = known.nodeIP
    }
    let answers = try await stateReader.probe.each(
      cluster.hosts.map(\.name).filter { failed[$0] == nil }
    )
    let probes = answers.compactMapValues { try? $0.get() }
    var machines = ObservedState.Machines(
      facts: probes.mapValues(\.facts),
      previousAddresses: addresses
    )
    try PreflightCheck.check(.answers, of: observedState.with(machines), for: intent)
    machines.skipped = try stateReader.probe.skipped(by: answers, for: intent).merging(failed) {
      $1
    }
    // A join changes no other member, and must not wait for those that have just left.
    if intent.reading != .newcomers {
      machines.skipped = try await stateReader.withWorkingMembers(machines.skipped)
    }
    for host in machines.skipped.keys { machines.facts[host] = nil }
    if !machines.skipped.isEmpty { machines.recordedFacts = try state.facts() }
    machines.instanceProblems = probes.compactMapValues(\.instanceProblem)
    observedState = observedState.with(machines)
    try PreflightCheck.check(.hosts, of: observedState, for: intent)
    if intent.reading != .credentials {
      try await stateReader.fleet.requireFreeVirtualIP(of: cluster, facts: observedState.facts)
    }
    let warnings: [String] =
      intent.appliesSpec
      ? try await stateReader.fleet.checkPorts(observedState)
        + cluster.newSourceWarnings(
          facts: observedState.facts,
          recorded: (try? state.facts()) ?? [:]
        ) : []
    for (host, probe) in probes where observedState.skipped[host] == nil {
      machines.manifests[host] = try probe.entries(of: host)
    }
    return observedState.with(machines).adding(warnings: warnings)
  }

  /// Returns the desired state of each host.
  private func desired(
    _ observedState: ObservedState,
    _ controlPlane: any ControlPlane,
    _ files: RegistryFiles,
    _ naming: MemberNaming
  )
    async throws -> [String: [StagedResource]]
  {
    await events(.reading("binaries"))
    let contexts = try await stateReader.renderer.contexts(
      observedState,
      controlPlane,
      files,
      naming: naming
    )
    let pairs = try await contexts.concurrentMap {
      ($0.host.name, try stateReader.inputs.resources($0))
    }
    let desired = Dictionary(uniqueKeysWithValues: pairs)
    try await UnknownReleaseCheck(cluster: observedState.cluster, events: events)
      .validateWithBinaries(
        desired
      )
    return desired
  }

  /// Reads the state of each host's resources, and checks the connection of EKS workers.
  private func resources(_ desired: [String: [StagedResource]], _ observedState: ObservedState)
    async throws
    -> [HostState]
  {
    await events(.reading("observe"))
    let seen = try await stateReader.fleet.all(of: Array(desired.keys)) { member in
      let host = member.spec.name
      let all: [StagedResource] = desired[host] ?? []
      let answer = try await member.access.observe(
        (intent.reading == .newcomers
          ? JoinScope.observed(of: all, on: host, in: observedState) : all)
          .map(\.resource),
        observedState.eks.map { ConnectionCheck(of: host, $0) }
      )
      await events(.hostDone(phase: "observe", host: host))
      return answer
    }
    let hosts = cluster.hosts.map(\.name).filter { desired[$0] != nil }
    let faults = hosts.flatMap { seen[$0]?.faults ?? [] }
    guard faults.isEmpty else { throw Failures(faults) }
    let wanted = try await stateReader.artifacts.comparable(
      desired,
      with: seen.mapValues { $0.found },
      progress: stateReader.artifactEvents
    )
    // Only `up` uses the Node objects, because after a restore they are out of date.
    let nodes: [RunningCluster.Node] = intent.appliesSpec ? observedState.running?.nodes ?? [] : []
    let limits: [String: Int?] = Dictionary(nodes.map { ($0.name, $0.maxPods) }) { $1 }
    let edited: [String] = try state.read().editedKubelets(among: cluster.hosts)
    let rebuilt: [String: Rebuild] = try await rebuilds(among: wanted, observedState)
    return try await hosts.concurrentMap { host in
      HostState(
        host,
        wanted[host] ?? [],
        seen[host]?.found ?? [:],
        observedState.manifests[host] ?? [],
        podLimit: limits[host, default: nil],
        policies: observedState.facts[host]?.setup?.managerPolicies ?? [],
        editsManagers: edited.contains(host),
        rebuild: rebuilt[host]
      )
    }
  }

  /// Returns the rebuilds of this run; a new host has no state to discard.
  private func rebuilds(among desired: [String: [StagedResource]], _ observedState: ObservedState)
    async throws
    -> [String: Rebuild]
  {
    guard intent.appliesSpec || intent.reading == .newcomers else { return [:] }
    let named: [String] = try rebuilds + (intent.appliesSpec ? state.read().rebuilds ?? [] : [])
    let hosts: [String] = observedState.workers.filter {
      named.contains($0) && !observedState.isNew($0)
    }
    guard !hosts.isEmpty else { return [:] }
    return try await stateReader.fleet.all(of: hosts) { member -> Rebuild in
      let name: String = member.spec.name
      var rebuild: Rebuild = Rebuild(
        of: member.spec,
        desired: (desired[name] ?? []).map(\.resource),
        facts: observedState.facts[name]
      )
      guard let script = rebuild.riskScript else { return rebuild }
      let answer: String = try await member.output(of: script, within: .seconds(60))
      rebuild.losesOtherNamespaces = answer.split(separator: "\n").contains { $0 == Rebuild.risk }
      return rebuild
    }
  }

  /// Creates the reader that compares API objects with the spec.
  ///
  /// Add-ons and manifests are included only in the last step of an upgrade, because they may need
  /// APIs of the spec's release.
  private func objectReader(
    _ observedState: ObservedState,
    _ manifests: [APIObject]?,
    _ charts: [Chart],
    _ clients: ClusterClients
  )
    throws -> ObjectReader
  {
    var reader = ObjectReader(
      cluster: observedState.cluster,
      manifests: observedState.route.isEmpty ? manifests : nil,
      charts: intent.differences == .ignored ? charts.map(\.unapplied) : charts,
      podSubnets: observedState.podSubnets,
      managed: try state.managedNodeLabels(),
      clients: clients,
      facts: observedState.lastKnownFacts,
      hosts: observedState.hosts,
      skipped: Set(observedState.skipped.keys),
      absent: observedState.absent,
      keepsOthers: intent.followsRestore
    )
    reader.spec.scope = scope
    reader.removed = RemovedMachines(
      recordedIn: try state.read(),
      hasData: observedState.etcdRecord.isFormed || observedState.restore != nil
    )
    guard let running = observedState.running else { return reader }
    let workers: Set<String> = Set(observedState.names(with: .worker))
    reader.mayHaveOtherNodes = running.nodes?.contains { !workers.contains($0.name) } ?? true
    reader.spec.sharedKeys = SharedKeys(observedState, wereIssued: SharedKeys.areIn(state))
    // Withdraw old CAs only if no server is skipped: a skipped API server would publish them again.
    if intent.withdrawsAuthorities, observedState.outage.isEmpty,
      observedState.recovery == nil
    {
      reader.spec.authorities = clients.pki
    }
    return reader
  }

  /// Returns the changes to API objects and etcd, by stage.
  ///
  /// On EKS, a rejected API request only skips the objects, because users who join workers may lack
  /// API permissions.
  private func changes(
    _ objects: inout ObjectReader,
    _ observedState: ObservedState,
    known: ObjectReader.EarlyAnswer?
  ) async throws -> [Stage: [ObjectChange]] {
    let isForeign = !cluster.manages(.servers)
    do {
      var changes = try await objects.changes(
        apiMayRun: isForeign || observedState.hosts.contains(where: \.mayRunAPIServer),
        isNew: observedState.running == nil,
        known: known
      )
      changes[.etcd] = observedState.etcd?.changes
      return changes
    } catch let failure as Failure
      where isForeign && (failure.kind == .step || failure.kind.isAccessDenied)
    {
      let names = ClusterObjects.all(cluster).map(\.name) + ["labels and taints of nodes"]
      await events(
        .note(
          "skipped, because a request to the API failed: \(names.joined(separator: ", ")); "
            + "\(failure.what): \(failure.why ?? "")"
        )
      )
      return [:]
    }
  }
}
