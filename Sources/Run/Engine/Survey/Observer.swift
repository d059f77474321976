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

/// Reads the state folder, the hosts and the cluster into a `Survey`, and changes nothing.
///
/// Each reading needs the earlier ones, so a `Refusal` ends it early. Each host is contacted twice:
/// a probe reads its facts, and an observation reads its resources.
package struct Observer: Sendable {
  let surveyor: Surveyor
  let intent: Intent
  /// The former addresses of hosts that an earlier plan of the run has moved.
  package var moved: [String: IPAddress] = [:]
  package var naming = MemberNaming.archive
  /// The workers on which this run has failed, and which it leaves out from now on.
  package var failed: [String: Failure] = [:]
  package var scope: PlanScope = .everything
  /// The workers to rebuild, besides those whose rebuild an earlier run has left unfinished.
  package var rebuilds: [String] = []
  /// Why the run leaves out manifests and charts from now on.
  package var applicationFailures: [Failure] = []

  private var cluster: ClusterSpec { surveyor.cluster }
  private var state: StateFolder { surveyor.state }
  private var events: EventSink { surveyor.events }

  /// - Throws: `Failure` or `Failures`.
  package func observe() async throws -> Observed {
    guard intent != .renew else { return try await observeCredentials() }
    guard intent != .admit else { return try await observeNewcomers() }
    guard scope == .everything else { return try await observe([], []) }
    let named: (manifests: [APIObject]?, charts: [Chart])
    do {
      named = intent == .startRestored ? (nil, []) : try await namedObjects()
    } catch  where Failures(in: error).areDownloads {
      guard intent == .up, try state.etcd().isFormed else { throw error }
      var rest: Self = self
      (rest.scope, rest.applicationFailures) = (.infrastructure, Failures(in: error).failures)
      let found: Observed = try await rest.observe([], [])
      // Only a repair of the API may go on without a pod network that is among them.
      guard !cluster.needsPodNetwork || found.survey.running?.nodes == nil else { throw error }
      return found
    }
    return try await observe(named.manifests, named.charts)
  }

  private func observe(_ manifests: [APIObject]?, _ charts: [Chart]) async throws -> Observed {
    let files = try RegistryFiles(readFor: cluster.registries)
    let (found, controlPlane) = try await hostsAndControlPlane()
    var survey = found
    // Only the charts tell whether they work with another release.
    if !applicationFailures.isEmpty, survey.release != cluster.kubernetes.version {
      throw Failures(applicationFailures)
    }
    if scope == .infrastructure, intent == .up, !cluster.allCharts.isEmpty,
      let release = survey.release, release.minor != cluster.kubernetes.version.minor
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
    if intent == .up, let running = survey.release {
      try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: manifests ?? [])
        .checkUpgrade(from: running, through: survey.route.map(\.kubernetes.version))
    }
    var objects: ObjectReader
    // A node may not have reported its new release yet, so that a finished upgrade is on the route.
    repeat {
      survey = survey.advanced()
      let members: MemberNaming = survey.route.isEmpty ? naming : .content
      let wanted = try await desired(survey, controlPlane, files, members)
      // Objects depend only on what the hosts should have, so both are read at the same time.
      survey = survey.with(
        hosts: wanted.map { HostState(host: $0, desired: $1, observed: [:], changes: []) }
      )
      let early = try objectReader(survey, manifests, charts, clients)
      let server = survey.running?.answeringServer
      async let known = early.differences(on: server)
      survey = survey.with(hosts: try await resources(wanted, survey))
      try Refusal.check(.resources, of: survey, for: intent)
      objects = try objectReader(survey, manifests, charts, clients)
      let differences = try await changes(&objects, survey, known: known)
      survey = survey.with(Survey.Comparison(changes: differences))
    } while !survey.hasDifferences && !survey.route.isEmpty
    let comparison = Survey.Comparison(
      changes: survey.objects,
      skipped: objects.held.reasons + applicationFailures,
      bringsNetwork: objects.bringsNetwork,
      // A restore has a later plan of its own.
      isPartial: objects.isBlind && survey.running != nil && intent == .up,
      scope: scope
    )
    var warnings: [String] = try await objects.warnings()
    if scope == .everything { warnings += cluster.poolWarnings(among: manifests ?? []) }
    warnings += PresetOutages.warnings(of: survey.objects[.addons] ?? [])
    if intent == .up {
      warnings += UpgradeChecks.endOfLifeWarnings(survey, at: .now()) + cluster.idleVersionWarnings
    }
    survey = survey.with(comparison).adding(warnings: warnings)
    var next = survey
    while !next.route.isEmpty {
      next = next.advanced()
      next = next.with(
        hosts: next.upgraded(to: try await desired(next, controlPlane, files, .content))
      )
      try Refusal.check(.laterUpgrade, of: next, for: intent)
      var changed: [ObjectChange] = []
      if next.route.isEmpty {
        changed = try await objectReader(next, manifests, charts, clients)
          .laterChanges(from: survey.release ?? survey.cluster.kubernetes.version)
      }
      survey = survey.followed(by: next, objects: changed)
    }
    let removed = FormerHosts(state: state, fleet: surveyor.former, clients: clients)
    survey = survey.with(try await removed.leaving(survey))
    survey = try await Consequences(clients: clients).added(to: survey)
    return Observed(
      survey: survey,
      objects: objects,
      controlPlane: controlPlane,
      holdsNodes: !intent.followsRestore
    )
  }

  /// Reads only the credentials on the hosts, and the services that use them.
  private func observeCredentials() async throws -> Observed {
    let (found, controlPlane) = try await hostsAndControlPlane()
    var survey: Survey = found.advanced()
    survey = survey.with(hosts: try await resources(in: .credentials, survey, controlPlane))
    try Refusal.check(.resources, of: survey, for: intent)
    let objects = try objectReader(survey, [], [], controlPlane.clients)
    survey = Renewal.narrowed(survey)
    // A recovered folder does not tell which keys the lost one had.
    if objects.spec.sharedKeys.wereIssued || survey.recovery != nil, survey.hasDifferences {
      let rights: [ObjectChange] = try await objects.missingRights()
      survey = survey.with(Survey.Comparison(changes: [.objects: rights]))
    }
    return Observed(survey: survey, objects: objects, controlPlane: controlPlane)
  }

  /// Reads the machines that join and the servers, and on other workers only the lists of nodes.
  private func observeNewcomers() async throws -> Observed {
    let (found, controlPlane) = try await hostsAndControlPlane()
    var survey: Survey = found.advanced()
    let files: RegistryFiles = try RegistryFiles(readFor: cluster.registries)
    let wanted: [String: [StagedResource]] = try await desired(survey, controlPlane, files, naming)
    survey = survey.with(hosts: try await resources(wanted, survey))
    let new: [HostState] = survey.hosts.filter { survey.newcomers.contains($0.host) }
    try Refusal.check(.resources, of: survey.with(hosts: new), for: intent)
    survey = Admittance.narrowed(survey)
    var objects: ObjectReader = try objectReader(survey, [], [], controlPlane.clients)
    let all: [Stage: [ObjectChange]] = try await changes(&objects, survey, known: nil)
    survey = survey.with(
      Survey.Comparison(changes: Admittance.narrowed(all, in: survey), scope: .infrastructure)
    )
    survey = try await Consequences(clients: controlPlane.clients).added(to: survey)
    return Observed(survey: survey, objects: objects, controlPlane: controlPlane)
  }

  func resources(in scope: HostContext.Scope, _ survey: Survey, _ controlPlane: any ControlPlane)
    async throws -> [HostState]
  {
    let pairs = try await surveyor.renderer.contexts(in: scope, survey, controlPlane)
      .concurrentMap { ($0.host.name, try surveyor.inputs.resources($0)) }
    return try await resources(Dictionary(uniqueKeysWithValues: pairs), survey)
  }

  /// Reads the hosts that are to be reset, which works without keys and without the cluster.
  package func observe(leaving hosts: [String]) async throws -> Observed {
    var survey = try records()
    let probes = try await surveyor.probe.all(hosts)
    let facts: [String: HostFacts] = probes.mapValues(\.facts)
    let originals: [String: HostFacts] = try await surveyor.probe.originals(of: facts)
    survey = survey.with(Survey.Machines(facts: facts, originals: originals))
    try Refusal.check(.answers, of: survey, for: intent)
    let departures: [Departure] = try state.departures(of: cluster.hosts, probes)
    survey = survey.with(Survey.Leaving(departures: departures))
    let clients: ClusterClients
    do {
      clients = try await surveyor.recordedControlPlane().clients
    } catch  where !(error is CancellationError) {
      let failure = error as? Failure ?? Failure(.step, "\(error)")
      clients = ClusterClients(cluster: cluster, unavailable: failure)
    }
    survey = try await Consequences(clients: clients).added(toReset: survey)
    return Observed(
      survey: survey,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Checks the keys of the state folder against the facts of hosts.
  package func checkKeys(with facts: [String: HostFacts]) async throws {
    let keys: Survey.Keys? = try await surveyor.recordedControlPlane().keys
    let blank = Survey(cluster, record: Survey.Record(folder: state.path))
    try Refusal.check(.keys, of: blank.with(facts: facts).with(keys), for: intent)
  }

  func records() throws -> Survey {
    if intent != .reset { try cluster.requireAddresses() }
    let (sharedVersion, etcd, stored) = try (state.sharedVersion(), state.etcd(), state.read())
    if intent != .reset { try stored.requireUnrevoked(cluster.hosts) }
    let record = Survey.Record(
      folder: state.path,
      lacksKeys: cluster.manages(.keys) && !state.hasAuthorities,
      sharedVersion: sharedVersion,
      etcd: etcd,
      owner: surveyor.owner,
      machines: stored.machines(at: cluster.hosts),
      changedWorkers: stored.changedWorkers,
      baselines: stored.baselines ?? [:],
      uncheckedServices: stored.uncheckedServices ?? [],
      reboot: stored.reboot,
      restore: stored.unfinishedRestore,
      recovery: stored.recovery
    )
    return Survey(cluster, record: record)
  }

  /// Adds the hosts' resources to their facts, and asks neither etcd nor the API.
  package func observeHosts(of preflight: Survey) async throws -> Observed {
    let (drafted, controlPlane) = try await cluster.controlPlaneType.read(
      .draft(intent),
      after: preflight,
      surveyor
    )
    let files = try RegistryFiles(readFor: cluster.registries)
    let wanted = try await desired(drafted, controlPlane, files, naming)
    let survey: Survey = drafted.with(hosts: try await resources(wanted, drafted))
    let objects = try objectReader(survey, [], [], controlPlane.clients)
    return Observed(survey: survey, objects: objects, controlPlane: controlPlane)
  }

  func namedObjects() async throws -> ([APIObject]?, [Chart]) {
    (
      try await ManifestFiles.read(cluster.manifests, artifacts: surveyor.artifacts),
      try await charts()
    )
  }

  private func charts() async throws -> [Chart] {
    if let charts = surveyor.inputs.charts { return charts(cluster) }
    return try await cluster.loadCharts(from: surveyor.artifacts, progress: surveyor.artifactEvents)
  }

  private func hostsAndControlPlane() async throws -> (Survey, any ControlPlane) {
    // A new address may belong to anybody, until SSH has checked the host's key.
    let recorded = Set(((try? state.knownHosts()) ?? []).map(\.nodeIP))
    let hosts = cluster.hosts.filter { recorded.contains($0.nodeIP) }
    return try await DirectPorts.trying(hosts, apiPort: cluster.controlPlane.port) {
      () async throws -> (Survey, any ControlPlane) in
      try await cluster.controlPlaneType.read(.live(intent), after: self.hosts(), surveyor)
    }
  }

  /// Reads and checks only the records and the facts of the hosts.
  func hosts() async throws -> Survey {
    var survey = try records()
    var addresses: [String: IPAddress] = moved
    for known in try state.knownHosts()
    where cluster.hosts.contains(where: { $0.name == known.name && $0.nodeIP != known.nodeIP }) {
      addresses[known.name] = known.nodeIP
    }
    let answers = try await surveyor.probe.each(
      cluster.hosts.map(\.name).filter { failed[$0] == nil }
    )
    let probes = answers.compactMapValues { try? $0.get() }
    var machines = Survey.Machines(facts: probes.mapValues(\.facts), formerAddresses: addresses)
    try Refusal.check(.answers, of: survey.with(machines), for: intent)
    machines.skipped = try surveyor.probe.skipped(by: answers, for: intent).merging(failed) { $1 }
    for host in machines.skipped.keys { machines.facts[host] = nil }
    if !machines.skipped.isEmpty { machines.recordedFacts = try state.facts() }
    machines.instanceProblems = probes.compactMapValues(\.instanceProblem)
    survey = survey.with(machines)
    try Refusal.check(.hosts, of: survey, for: intent)
    if intent != .renew {
      try await surveyor.fleet.requireFreeVirtualIP(of: cluster, facts: survey.facts)
    }
    let warnings: [String] =
      intent == .up
      ? try await surveyor.fleet.checkPorts(survey)
        + cluster.newSourceWarnings(facts: survey.facts, recorded: (try? state.facts()) ?? [:]) : []
    machines.manifests = try probes.filter { survey.skipped[$0.key] == nil }
      .mapValues { try Manifest.parse($0.manifest).entries }
    return survey.with(machines).adding(warnings: warnings)
  }

  /// Returns what each host should have.
  private func desired(
    _ survey: Survey,
    _ controlPlane: any ControlPlane,
    _ files: RegistryFiles,
    _ naming: MemberNaming
  )
    async throws -> [String: [StagedResource]]
  {
    await events(.phase("binaries"))
    let contexts = try await surveyor.renderer.contexts(survey, controlPlane, files, naming: naming)
    let pairs = try await contexts.concurrentMap {
      ($0.host.name, try surveyor.inputs.resources($0))
    }
    let desired = Dictionary(uniqueKeysWithValues: pairs)
    try await NewRelease(cluster: survey.cluster, events: events).askPrograms(desired)
    return desired
  }

  /// Reads the state of each host's resources, and checks the connection of EKS workers.
  private func resources(_ desired: [String: [StagedResource]], _ survey: Survey) async throws
    -> [HostState]
  {
    await events(.phase("observe"))
    let seen = try await surveyor.fleet.all(of: Array(desired.keys)) { member in
      let host = member.spec.name
      let all: [StagedResource] = desired[host] ?? []
      let answer = try await member.access.observe(
        (intent == .admit ? Admittance.observed(of: all, on: host, in: survey) : all)
          .map(\.resource),
        survey.eks.map { ConnectionCheck(of: host, $0) }
      )
      await events(.hostDone(phase: "observe", host: host))
      return answer
    }
    let hosts = cluster.hosts.map(\.name).filter { desired[$0] != nil }
    let faults = hosts.flatMap { seen[$0]?.faults ?? [] }
    guard faults.isEmpty else { throw Failures(faults) }
    let wanted = try await surveyor.artifacts.comparable(
      desired,
      with: seen.mapValues { $0.found },
      progress: surveyor.artifactEvents
    )
    // The nodes in restored data are out of date.
    let nodes: [RunningCluster.Node] = intent == .up ? survey.running?.nodes ?? [] : []
    let limits: [String: Int?] = Dictionary(nodes.map { ($0.name, $0.maxPods) }) { $1 }
    let edited: [String] = try state.read().editedKubelets(among: cluster.hosts)
    let rebuilt: [String: Rebuild] = try await rebuilds(among: wanted, survey)
    return try await hosts.concurrentMap { host in
      HostState(
        host,
        wanted[host] ?? [],
        seen[host]?.found ?? [:],
        survey.manifests[host] ?? [],
        podLimit: limits[host, default: nil],
        policies: survey.facts[host]?.setup?.managerPolicies ?? [],
        editsManagers: edited.contains(host),
        rebuild: rebuilt[host]
      )
    }
  }

  /// Returns the rebuilds of this run; a new host has no state to discard.
  private func rebuilds(among desired: [String: [StagedResource]], _ survey: Survey) async throws
    -> [String: Rebuild]
  {
    guard intent == .up || intent == .admit else { return [:] }
    let named: [String] = try rebuilds + (intent == .up ? state.read().rebuilds ?? [] : [])
    let hosts: [String] = survey.workers.filter { named.contains($0) && !survey.isNew($0) }
    guard !hosts.isEmpty else { return [:] }
    return try await surveyor.fleet.all(of: hosts) { member -> Rebuild in
      let name: String = member.spec.name
      var rebuild: Rebuild = Rebuild(
        of: member.spec,
        desired: (desired[name] ?? []).map(\.resource),
        facts: survey.facts[name]
      )
      guard let script = rebuild.riskScript else { return rebuild }
      let answer: String = try await member.output(of: script, within: .seconds(60))
      rebuild.losesOtherNamespaces = answer.split(separator: "\n").contains { $0 == Rebuild.risk }
      return rebuild
    }
  }

  /// Add-ons and manifests are for the last upgrade only: they may need APIs of the spec's release.
  private func objectReader(
    _ survey: Survey,
    _ manifests: [APIObject]?,
    _ charts: [Chart],
    _ clients: ClusterClients
  )
    throws -> ObjectReader
  {
    var reader = ObjectReader(
      cluster: survey.cluster,
      manifests: survey.route.isEmpty ? manifests : nil,
      charts: intent == .backUp ? charts.map(\.unapplied) : charts,
      podSubnets: survey.podSubnets,
      managed: try state.managedNodeLabels(),
      clients: clients,
      facts: survey.lastKnownFacts,
      hosts: survey.hosts,
      skipped: Set(survey.skipped.keys),
      absent: survey.absent,
      keepsOthers: intent.followsRestore
    )
    reader.spec.scope = scope
    guard let running = survey.running else { return reader }
    let workers: Set<String> = Set(survey.names(with: .worker))
    reader.mayHaveOtherNodes = running.nodes?.contains { !workers.contains($0.name) } ?? true
    reader.spec.sharedKeys = SharedKeys(survey, wereIssued: SharedKeys.areIn(state))
    // A server that is left out would publish its CAs again.
    if intent == .up || intent == .finishRestore, survey.outage.isEmpty, survey.recovery == nil {
      reader.spec.authorities = clients.pki
    }
    return reader
  }

  /// Operators who join workers to EKS may lack permission for its API, so its objects are
  /// optional.
  private func changes(
    _ objects: inout ObjectReader,
    _ survey: Survey,
    known: ObjectReader.EarlyAnswer?
  ) async throws -> [Stage: [ObjectChange]] {
    let isForeign = !cluster.manages(.servers)
    do {
      var changes = try await objects.changes(
        apiMayRun: isForeign || survey.hosts.contains(where: \.mayRunAPIServer),
        isNew: survey.running == nil,
        known: known
      )
      changes[.etcd] = survey.etcd?.changes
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
