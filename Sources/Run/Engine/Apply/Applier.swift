// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Essentials
import Facts
import Objects
package import Planner
import Resources
import Spec
package import Values

/// Runs the steps of a plan in order.
///
/// The planner has made all decisions. The `ObservedCluster` only supplies the contents to write
/// and the API clients.
package struct Applier: Sendable {
  private let found: ObservedCluster
  private let fleet: Fleet
  private let stateReader: StateReader
  package let journal: Journal
  package let healthCheck: HealthCheck
  /// Whether to record changed workloads as pending, so that the next run resumes waiting for them.
  ///
  /// False for a run that does not wait for rollouts.
  package var recordsRollouts: Bool = true

  /// `timeout` is the time limit of each wait.
  package init(_ found: ObservedCluster, _ stateReader: StateReader, timeout: Duration) {
    self.found = found
    self.stateReader = stateReader
    fleet = Fleet(
      members: stateReader.fleet.members + stateReader.previous.members,
      width: stateReader.fleet.width
    ).guarded(by: found.observedState)
    journal = Journal.current(in: stateReader.state)
    var healthCheck: HealthCheck = HealthCheck(
      clients: found.objects.clients,
      timeout: timeout,
      nodeNames: found.observedState.facts.nodeNames,
      awaitsNetwork: found.objects.awaitsNetwork,
      events: stateReader.events
    )
    healthCheck.tolerated = stateReader.tolerated
    self.healthCheck = healthCheck
  }

  package static let continueRemedy: Remedy =
    "fix the cause, then \(.runAgain): it continues where it stopped"

  private var observedState: ObservedState { found.observedState }
  private var state: StateDirectory { stateReader.state }
  private var health: StageHealth {
    StageHealth(observedState: observedState, fleet: fleet, healthCheck: healthCheck)
  }
  private var regressionCheck: RegressionCheck {
    RegressionCheck(healthCheck: healthCheck, stateReader: stateReader)
  }
  private var replicas: ReplicaCheck {
    ReplicaCheck(healthCheck: healthCheck, stateReader: stateReader)
  }
  private var restorer: Restorer {
    Restorer(observedState: observedState, stateReader: stateReader)
  }
  private var clientHealth: ClientHealth {
    ClientHealth(healthCheck: healthCheck, fleet: fleet, followed: stateReader.followed)
  }

  /// - Throws: `Failure`, `Failures` or `DeferredObjectFailures`; the next run continues where this one stopped.
  package func run(_ steps: [Step]) async throws {
    var noted = HealthBaselines()
    // The digest of a binary from an archive is known only after delivery. `sendBinaries` updates
    // these states, because the configuration hashes of units include the digests.
    var states: [HostState] = observedState.hosts
    let lastWait = steps.lastIndex { $0.action == .wait(.nodesFollow) } ?? 0
    let turns: [Int: BatchPosition] = BatchPosition.all(in: steps)
    try await withThrowingTaskGroup(of: BinaryDelivery.Downloads.self) { downloads in
      try await StepLoop.run(steps, in: state) { step, index in
        if let turn = turns[index] { await healthCheck.events(.turnBegan(turn)) }
        if index < lastWait {
          noted.watches = try await clientHealth.baseline(
            noted.watches,
            before: step,
            in: observedState
          )
        }
        do {
          try await KubernetesAPI.outlastingRecovery {
            try await run(step, &noted, &states, &downloads)
          }
        } catch  where step.isForApplications {
          throw await classified(error)
        } catch var failure as Failure where failure.host == nil {
          failure.host = awaitedMember(in: step)
          throw failure
        }
      }
      // Any remaining task is from `downloadAhead`, which comes after the last `sendBinaries`.
      if !downloads.isEmpty {
        await healthCheck.events(.phase("finish the next upgrade's downloads"))
      }
      try await downloads.waitForAll()
    }
  }

  /// Returns the member of an open group, if a step waits only for its health.
  private func awaitedMember(in step: Step) -> String? {
    let own: [Step.Condition] = [.readyAgain, .nodeReturned, .proxySynced, .noWorse]
    guard case .wait(let condition) = step.action, own.contains(condition), step.hosts.count == 1,
      observedState.cluster.kind(of: step.hosts.first).isDisposable
    else { return nil }
    return step.hosts.first
  }

  /// Wraps the error of an add-on, manifest or chart in `DeferredObjectFailures` if work can continue.
  ///
  /// Hosts depend on the pod network, so the error is returned unchanged if that network is down.
  private func classified(_ error: any Error) async -> any Error {
    let failures: [Failure] = Failures(in: error).failures
    guard !failures.isEmpty,
      failures.allSatisfy({ [.step, .deadline, .invalidInput].contains($0.kind) }),
      (try? await WorkloadHealth(observedState: observedState, healthCheck: healthCheck).hasNetwork(
        found.objects
      ))
        == true
    else { return error }
    return DeferredObjectFailures(failures: failures)
  }

  private func makeDelivery(_ observedState: ObservedState, events: @escaping EventSink)
    -> BinaryDelivery
  {
    BinaryDelivery(
      cluster: observedState.cluster.withAddresses(observedState.facts),
      fleet: fleet,
      store: stateReader.artifacts,
      storeEvents: stateReader.artifactEvents,
      events: events,
      desired: { observedState.desired(on: $0).map(\.resource) },
      next: observedState.nextBinaries,
      switches: Set(
        observedState.cluster.hosts.filter { $0.losesDisk(by: observedState.facts[$0.name]) }.map(
          \.name
        )
      )
    )
  }

  private func run(
    _ step: Step,
    _ noted: inout HealthBaselines,
    _ states: inout [HostState],
    _ downloads: inout ThrowingTaskGroup<BinaryDelivery.Downloads, any Error>
  ) async throws {
    let hosts = step.hosts
    let stage = step.stage ?? .prepare
    let clients = healthCheck.clients
    let events = healthCheck.events
    let resolved: ObservedState = observedState.with(hosts: states)
    let changer = HostChanger(
      observedState: resolved,
      fleet: fleet,
      journal: journal,
      events: events
    )
    let drainTimeout = Duration.seconds(observedState.cluster.upgrade.drainTimeout)
    let drainer = NodeDrain(
      clients: clients,
      timeout: drainTimeout,
      tolerated: healthCheck.tolerated,
      events: events
    )
    let remover = MembershipRemover(clients: clients, events: events)
    let rolloutChecks = RolloutChecks(clients, stateReader)
    let rebooter = Rebooter(
      observedState: observedState,
      fleet: fleet,
      state: state,
      timeout: healthCheck.timeout,
      events: events
    )
    switch step.action {
    case .begin where step.stage == nil:
      await events(.phase("remove \(hosts.joined(separator: ", "))"))
    case .begin(let changes):
      await events(.stageBegan(stage, hosts: hosts, steps: changes))
      await journal.add(.stage, stage: stage.rawValue)
    case .record(let milestone):
      // If a host's Node could not be deleted, keep its record so that the next run tries again.
      try found.record(milestone, hosts.filter { !noted.undeleted.contains($0) }, in: state)
      try await state.share()
      if [.applied, .restored, .renewed, .admitted].contains(milestone) {
        await journal.add(.done)
      }
    case .identify: try await changer.identify(hosts)
    case .download(let binaries):
      let delivery = makeDelivery(resolved, events: events)
      let missing = try await delivery.missing(binaries)
      downloads.addTask { try await delivery.download(missing) }
    case .downloadAhead(let binaries):
      // Failures are silent here: the next plan retries missing binaries and reports the errors.
      let delivery = makeDelivery(resolved, events: { _ in })
      let missing = (try? await delivery.missing(among: binaries)) ?? binaries
      downloads.addTask { try await delivery.download(missing) }
    case .sendBinaries(let binaries):
      let delivery = makeDelivery(resolved, events: events)
      let sent: BinaryDelivery.Binaries
      if let done = try await downloads.next() {
        sent = try await delivery.complete(done)
      } else {
        sent = try await delivery.complete(delivery.download(delivery.missing(binaries)))
      }
      for (index, host) in states.enumerated() {
        guard let own = sent[host.host] else { continue }
        states[index].desired = host.desired.mappingBinaries { $0.resolved(by: own) }
      }
    case .saveEtcd(let release):
      let hasBegun: Bool = try state.read().unfinishedRun?.hasChangedServers != false
      try await changer.saveEtcd(on: hosts, before: release, hasBegun: hasBegun)
    case .etcd(let step):
      try await EtcdChange(
        cluster: observedState.cluster,
        fleet: fleet,
        healthCheck: healthCheck,
        state: state
      )
      .run(
        step
      )
    case .cordon: try await drainer.cordon(hosts.map(healthCheck.nodeName))
    case .drain(let drain):
      do { noted.nodes.formUnion(try await drainer.run(drain)) } catch let failure as Failure
        where failure.kind == .deadline && drain.nodes.values.contains(.rebuild)
      {
        // Cancel the recorded rebuild. Otherwise every later `up` would resume it and fail at the
        // same disruption budget.
        try state.update { $0.setRebuilds { $0.subtracting(hosts) } }
        throw failure
      }
    case .discardState: try await changer.discardState(of: hosts)
    case .podsStay: break
    case .noteHealth: try await noted.add(hosts, healthCheck)
    case .noteReplicas(let isRepair):
      if !isRepair { try await replicas.pass(.before, hosts) }
      try await replicas.note(hosts, isRepair: isRepair)
      noted.counted = hosts
    case .noteBaseline(let change): try await regressionCheck.note(hosts, before: change)
    case .change(let batch):
      if [.etcd, .controlPlane].contains(stage),
        try state.read().unfinishedRun?.hasChangedServers == false
      {
        try state.update { $0.unfinishedRun?.hasChangedServers = true }
        try await state.share()
      }
      try await changer.change(batch, in: stage)
      noted.restarted = Set(
        batch.filter(\.restartsKubelet).map { healthCheck.nodeName(of: $0.host) }
      )
    case .wait(let condition): try await wait(until: condition, on: hosts, &noted)
    case .uncordon:
      let held: Set<String> = try heldHosts()
      try await drainer.uncordon(hosts.filter { !held.contains($0) }.map(healthCheck.nodeName))
    case .patchNodes:
      let nodes: NodeApplier = try nodeApplier()
      _ = try await clients.patient.withAnyAPI {
        try await nodes.patch($0, events: journal.recordingObjects(events))
      }
    case .objects(let step) where stage == .nodes:
      let nodes: NodeApplier = try nodeApplier()
      try await clients.patient.withAnyAPI {
        try await nodes.apply(step.changes, $0, events: journal.recordingObjects(events))
      }
    case .objects(let step)
    where noted.hasOpenRollouts && step.changes.contains(where: \.followsRollouts):
      await events(
        .note(
          """
          warning: \(NameList.of(step.changes.map(\.name))) must wait until their replacements run
          """
        )
      )
    case .objects(let step):
      if case .apply(let changes) = step, recordsRollouts {
        try await setPendingRollouts { $0.union(changes.workloads) }
      }
      try await objects.run(step, healthCheck, events: journal.recordingObjects(events))
      if stage == .objects { await events(.healthCheckPassed(stage.rawValue)) }
    case .postpone: break
    case .renewSecrets: try await objects.renewSecrets()
    case .deleteLostNodes:
      try await remover.deleteNodes(
        except: observedState.cluster.hosts.map(\.name),
        timeout: healthCheck.timeout
      )
    case .restore(let step): try await restorer.run(step, on: hosts)
    case .endRestore:
      try await restorer.end(on: hosts)
      // Unless it was undone, the restore has applied the spec to the hosts, so their health
      // baselines are obsolete. Baselines of reboots stay, because a restore cannot undo a reboot.
      if let restore = observedState.restore, restore.phase != .stopped {
        try regressionCheck.forget(
          observedState.baselines.filter { $0.value.change != .reboot }.map(\.key)
        )
        try await replicas.store([])
      }
    case .leaveEtcd(let url, let others):
      try await remover.removeMember(of: hosts.joined(), at: url, asking: others)
    case .shareNodes: try await changer.shareNodes(with: hosts)
    case .reset:
      try await changer.reset(hosts)
      try regressionCheck.forget(hosts)
    case .deleteNode(let node, let machine):
      if await !remover.delete(node, of: hosts.joined(), machine: machine) {
        noted.undeleted += hosts
      } else if stage != .workers,  // In that stage, the host stays and gets a new Node.
        try state.knownHosts().contains(where: { hosts.contains($0.name) })
      {
        try state.update { $0.noteRemoved(hosts) }
      }
    case .awaitWorkloads(let workloads): try await rolloutChecks.wait(for: workloads, before: hosts)
    case .awaitCommand(let command): try await rolloutChecks.wait(for: command, before: hosts)
    case .updatePackages: try await rebooter.updatePackages(of: hosts)
    case .reboot(let isIfNeeded):
      try await rebooter.reboot(hosts, isIfNeeded: isIfNeeded)
      for host in hosts { await journal.add(.reboot, host: host) }
    case .recordReboots(let request, let pending):
      let boots: [String: String] = observedState.facts.compactMapValues(\.bootID)
      try state.update {
        $0.reboot = RebootRecord(request, pending: pending, after: $0.reboot, present: boots)
      }
      try await state.share()
    }
  }

  private var objects: ObjectApplier { ObjectApplier(reader: found.objects) }

  /// Updates the record of workloads whose rollout has not finished.
  ///
  /// The next run needs the record to resume the wait, because these workloads already match the
  /// spec.
  private func setPendingRollouts(_ change: (Set<String>) -> Set<String>) async throws {
    let pending: [String] = try state.read().pendingRollouts ?? []
    let next: [String] = change(Set(pending)).sorted()
    guard next != pending else { return }
    try state.update { $0.pendingRollouts = next.isEmpty ? nil : next }
    try await state.share()
  }

  private func heldHosts() throws -> Set<String> {
    if WaitInterlude.isRunning { return Set(observedState.cluster.hosts.map(\.name)) }
    return found.holdsNodes ? try regressionCheck.held() : []
  }

  private func nodeApplier() throws -> NodeApplier {
    var nodes: NodePlanner = found.objects.spec.nodes
    nodes.held = Set(try heldHosts().map(healthCheck.nodeName))
    return NodeApplier(planner: nodes)
  }

  private func wait(
    until condition: Step.Condition,
    on hosts: [String],
    _ noted: inout HealthBaselines
  )
    async throws
  {
    let servers = ServerHealth(health: health)
    let nodes = NodeHealth(health: health)
    let workloads = WorkloadHealth(observedState: observedState, healthCheck: healthCheck)
    let names = hosts.map(healthCheck.nodeName)
    // Every run waits for rollouts, also one that follows an interruption.
    if [.newCertificate, .rolledOut].contains(condition) { try await servers.correctServicePort() }
    switch condition {
    case .etcdHealthy: try await health.pass(.etcd, hosts: hosts)
    case .apiReady: try await health.pass(.controlPlane, hosts: hosts)
    case .newCertificate: try await servers.confirmCertificates(of: hosts)
    case .controllersRun: try await servers.awaitControllers()
    case .endpointWorks:
      try await EndpointCheck(cluster: observedState.working, fleet: fleet).wait(
        healthCheck,
        facts: observedState.facts
      )
    case .nodesFollow:
      try await clientHealth.awaitClients(of: hosts, baseline: noted.watches)
      noted.watches = .uncounted
    case .registered: try await health.pass(.workers, hosts: hosts)
    case .ready: try await health.pass(.nodes, hosts: hosts)
    case .readyAgain:
      try await nodes.awaitReports(
        of: hosts.filter { noted.nodes.contains(healthCheck.nodeName(of: $0)) }
      )
    case .recovered: try await nodes.awaitRecovery(of: hosts)
    case .nodeReturned: try await nodes.awaitReturn(of: hosts)
    case .proxySynced: try await nodes.awaitProxies(on: hosts)
    case .servicesWork: try await ServiceHealth(health: health).awaitServices(on: hosts)
    case .podStarts:
      for host in hosts { try await PodStartCheck(healthCheck: healthCheck).pass(on: host) }
    case .credentialsAccepted: try await health.confirmCredentials(of: hosts)
    case .noWorse:
      let pods: [NodePod] = noted.takeDaemonPods(on: names)
      try await workloads.awaitReports(of: pods, since: noted.beginWait())
      try await regressionCheck.pass(hosts)
    case .podsReady:
      let pods: [NodePod] = names.flatMap { noted.pods[$0] ?? [] }
      try await workloads.awaitReturn(of: pods, since: noted.beginWait())
      try await replicas.pass(.after, noted.counted)
    case .podsMoved: try await replicas.pass(.after, noted.counted)
    case .rolledOut:
      let isWhole: Bool = found.objects.spec.scope == .everything && found.objects.manifests != nil
      let changed: [String] =
        isWhole
        ? try state.read().pendingRollouts ?? [] : (observedState.objects[.addons] ?? []).workloads
      noted.hasOpenRollouts = try await !workloads.awaitRollouts(
        of: found.objects,
        changed: Set(changed)
      )
      let done: [String] =
        noted.hasOpenRollouts
        ? [] : changed.filter { !found.objects.skippedObjects.identities.contains($0) }
      try await setPendingRollouts { $0.subtracting(done) }
      await found.objects.reportRefusedPods(to: healthCheck.events)
    }
  }
}

/// Add-ons, manifests or charts have failed, and the work on hosts can continue without them.
package struct DeferredObjectFailures: Error {
  package let failures: [Failure]
}
