// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import Components
package import Facts
import Manifests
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

  private var cluster: ClusterSpec { surveyor.cluster }
  private var state: StateFolder { surveyor.state }
  private var events: EventSink { surveyor.events }

  /// - Throws: `Failure` or `Failures`.
  package func observe() async throws -> Observed {
    guard intent != .renew else { return try await observeCredentials() }
    var (manifests, charts): ([APIObject]?, [Chart]) = (nil, [])
    var unfetched: (any Error)?
    do {
      if intent != .startRestored { (manifests, charts) = try await namedObjects() }
    } catch  where Failures(in: error).areDownloads {
      guard intent == .up, try state.etcd().isFormed else { throw error }
      unfetched = error
    }
    let files = try RegistryFiles(readFor: cluster.registries)
    let (found, controlPlane) = try await hostsAndControlPlane()
    var survey = found
    if let unfetched {
      // A repair of the API needs no chart; the plan after it fetches them again.
      guard survey.running?.nodes == nil, survey.release == cluster.kubernetes.version else {
        throw unfetched
      }
      survey.isPartial = true
    }
    let clients = controlPlane.clients
    if intent == .up, let running = survey.release {
      try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: manifests ?? [])
        .checkUpgrade(from: running, through: survey.route.map(\.kubernetes.version))
    }
    var objects: ObjectPlanner
    // A node may not have reported its new release yet, so that a finished upgrade is on the route.
    repeat {
      survey.cluster = survey.route.removeFirst()
      let members: MemberNaming = survey.route.isEmpty ? naming : .content
      let wanted = try await desired(survey, controlPlane, files, members)
      // Objects depend only on what the hosts should have, so both are read at the same time.
      survey.hosts = wanted.map { HostState(host: $0, desired: $1, observed: [:], changes: []) }
      let early = try objectPlanner(survey, manifests, charts, clients)
      let server = survey.running?.answeringServer
      async let known = early.differences(on: server)
      survey.hosts = try await resources(wanted, survey)
      try Refusal.check(.resources, of: survey, for: intent)
      objects = try objectPlanner(survey, manifests, charts, clients)
      survey.objects = try await changes(&objects, survey, known: known)
    } while !survey.hasDifferences && !survey.route.isEmpty
    survey.skippedObjects =
      objects.held.reasons + (unfetched.map { Failures(in: $0).failures } ?? [])
    survey.warnings += try await objects.warnings()
    survey.bringsNetwork = objects.bringsNetwork
    survey.warnings += cluster.poolWarnings(among: manifests ?? [])
    survey.warnings += PresetOutages.warnings(of: survey.objects[.addons] ?? [])
    if intent == .up {
      survey.warnings +=
        UpgradeChecks.endOfLifeWarnings(survey, at: .now()) + cluster.idleVersionWarnings
    }
    // A restore has a later plan of its own.
    if objects.isBlind, survey.running != nil, intent == .up { survey.isPartial = true }
    var next = survey
    while !next.route.isEmpty {
      next.cluster = next.route.removeFirst()
      next.hosts = next.upgraded(to: try await desired(next, controlPlane, files, .content))
      try Refusal.check(.laterUpgrade, of: next, for: intent)
      var upgrade = LaterUpgrade(next)
      if next.route.isEmpty {
        upgrade.objects = try await objectPlanner(next, manifests, charts, clients)
          .laterChanges(from: survey.release ?? survey.cluster.kubernetes.version)
      }
      if survey.later.isEmpty { survey.nextBinaries = next.newBinaries }
      survey.later.append(upgrade)
    }
    try await FormerHosts(state: state, fleet: surveyor.former, clients: clients, events: events)
      .add(to: &survey)
    try await Consequences(clients: clients).add(to: &survey)
    return Observed(survey: survey, objects: objects, controlPlane: controlPlane)
  }

  /// Reads only the credentials on the hosts, and the services that use them.
  private func observeCredentials() async throws -> Observed {
    let (found, controlPlane) = try await hostsAndControlPlane()
    var survey = found
    survey.cluster = survey.route.removeFirst()
    survey.hosts = try await resources(in: .credentials, survey, controlPlane)
    try Refusal.check(.resources, of: survey, for: intent)
    let objects = try objectPlanner(survey, [], [], controlPlane.clients)
    survey = Renewal.narrowed(survey)
    // A recovered folder does not tell which keys the lost one had.
    if objects.sharedKeys.wereIssued || survey.recovery != nil, survey.hasDifferences {
      survey.objects[.objects] = try await objects.missingRights()
    }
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
    survey.facts = probes.mapValues(\.facts)
    survey.originals = try await surveyor.probe.originals(of: survey.facts)
    try Refusal.check(.answers, of: survey, for: intent)
    survey.departures = try state.departures(of: cluster.hosts, probes)
    let clients: ClusterClients
    do {
      clients = try await surveyor.recordedControlPlane().clients
    } catch  where !(error is CancellationError) {
      let failure = error as? Failure ?? Failure(.step, "\(error)")
      clients = ClusterClients(cluster: cluster, unavailable: failure)
    }
    try await Consequences(clients: clients).addReset(to: &survey)
    return Observed(
      survey: survey,
      objects: ObjectPlanner(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Checks the keys of the state folder against the facts of hosts.
  package func checkKeys(with facts: [String: HostFacts]) async throws {
    var survey = Survey(cluster)
    _ = try await cluster.controlPlaneType.init(.recorded, &survey, surveyor)
    survey.facts = facts
    try Refusal.check(.keys, of: survey, for: intent)
  }

  func records() throws -> Survey {
    if intent != .reset { try cluster.requireAddresses() }
    var survey = Survey(cluster)
    survey.stateFolder = state.path
    survey.lacksKeys = cluster.manages(.keys) && !state.hasAuthorities
    survey.sharedVersion = try state.sharedVersion()
    survey.etcdRecord = try state.etcd()
    let record = try state.read()
    survey.authority = surveyor.owner
    survey.recordedMachines = record.machines(at: cluster.hosts)
    (survey.restore, survey.recovery) = (record.unfinishedRestore, record.recovery)
    survey.changedWorkers = record.changedWorkers
    survey.baselines = record.baselines ?? [:]
    survey.uncheckedServices = record.uncheckedServices ?? []
    return survey
  }

  /// Adds the hosts' resources to their facts, and asks neither etcd nor the API.
  package func observeHosts(of preflight: Survey) async throws -> Observed {
    var survey = preflight
    let controlPlane = try await cluster.controlPlaneType.init(.draft(intent), &survey, surveyor)
    let files = try RegistryFiles(readFor: cluster.registries)
    survey.hosts = try await resources(desired(survey, controlPlane, files, naming), survey)
    let objects = try objectPlanner(survey, [], [], controlPlane.clients)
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
      var survey = try await self.hosts()
      let controlPlane = try await cluster.controlPlaneType.init(.live(intent), &survey, surveyor)
      return (survey, controlPlane)
    }
  }

  /// Reads and checks only the records and the facts of the hosts.
  func hosts() async throws -> Survey {
    var survey = try records()
    survey.formerAddresses = moved
    for known in try state.knownHosts()
    where cluster.hosts.contains(where: { $0.name == known.name && $0.nodeIP != known.nodeIP }) {
      survey.formerAddresses[known.name] = known.nodeIP
    }
    let answers = try await surveyor.probe.each()
    let probes = answers.compactMapValues { try? $0.get() }
    survey.facts = probes.mapValues(\.facts)
    try Refusal.check(.answers, of: survey, for: intent)
    survey.skipped = try surveyor.probe.skipped(by: answers, for: intent).merging(failed) { $1 }
    for host in survey.skipped.keys { survey.facts[host] = nil }
    if !survey.skipped.isEmpty { survey.recordedFacts = try state.facts() }
    survey.instanceProblems = probes.compactMapValues(\.instanceProblem)
    try Refusal.check(.hosts, of: survey, for: intent)
    if intent != .renew {
      try await surveyor.fleet.requireFreeVirtualIP(of: cluster, facts: survey.facts)
    }
    if intent == .up {
      let warnings: [String] = try await surveyor.fleet.checkPorts(survey)
      survey.warnings += warnings
    }
    survey.manifests = try probes.filter { survey.skipped[$0.key] == nil }
      .mapValues { try Manifest.parse($0.manifest).entries }
    return survey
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
      let answer = try await member.access.observe(
        (desired[host] ?? []).map(\.resource),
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
    return try await hosts.concurrentMap { host in
      HostState(host, wanted[host] ?? [], seen[host]?.found ?? [:], survey.manifests[host] ?? [])
        .comparing(podLimit: limits[host, default: nil])
    }
  }

  /// Add-ons and manifests are for the last upgrade only: they may need APIs of the spec's release.
  private func objectPlanner(
    _ survey: Survey,
    _ manifests: [APIObject]?,
    _ charts: [Chart],
    _ clients: ClusterClients
  )
    throws -> ObjectPlanner
  {
    var planner = ObjectPlanner(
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
    guard let running = survey.running else { return planner }
    let workers: Set<String> = Set(survey.names(with: .worker))
    planner.mayHaveOtherNodes = running.nodes?.contains { !workers.contains($0.name) } ?? true
    planner.sharedKeys = SharedKeys(survey, state)
    return planner
  }

  /// Operators who join workers to EKS may lack permission for its API, so its objects are
  /// optional.
  private func changes(
    _ objects: inout ObjectPlanner,
    _ survey: Survey,
    known: ObjectPlanner.EarlyAnswer?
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
