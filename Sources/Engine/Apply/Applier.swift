// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Transport
import Values

/// Applies a plan by stages and batches, and waits after each until it is healthy.
package struct Applier: Sendable {
  package let survey: Survey
  package let fleet: Fleet
  package let gate: Gate
  let state: StateFolder
  package let journal: Journal
  package let events: EventSink

  package init(
    survey: Survey,
    fleet: Fleet,
    gate: Gate,
    state: StateFolder,
    journal: Journal,
    events: @escaping EventSink
  ) {
    self.survey = survey
    self.fleet = fleet
    self.gate = gate
    self.state = state
    self.journal = journal
    self.events = events
  }

  var objects: ObjectPlanner { survey.objects }

  static let continueRemedy =
    "fix the cause, then run the same command again: it continues where it stopped"

  /// Applies the whole plan; after a failure, the next run continues where this one stopped.
  /// - Throws: `Failure` or `Failures` with the host, the step and its error.
  package func apply() async throws {
    try await sendBinaries()
    var isSaved = !changesMinor
    var hasSuccessors = false
    for stage in survey.plan.stages {
      try Task.checkCancellation()
      if !isSaved, stage.stage >= .etcd {
        try await saveEtcd()
        isSaved = true
      }
      // Add-ons and manifests need Ready nodes, unless they contain the pod network.
      if stage.stage == .addons, !objects.bringsNetwork { try await awaitNodes() }
      let hosts = stage.hosts.map(\.host)
      let changing = survey.cluster.hosts.map(\.name).filter(hosts.contains)
      let steps = stage.hosts.reduce(0) { $0 + $1.changes.count }
      await events(.stageBegan(stage.stage, hosts: changing, steps: steps))
      await journal.add("stage", stage: stage.stage.rawValue)
      if stage.stage == .workers { try await awaitChanged(before: stage) }
      let etcd = stage.stage == .etcd ? survey.controlPlane.etcd : nil
      try await run(etcd?.firstSteps(changing: hosts))
      for batch in stage.batches {
        try await run(etcd?.steps(before: batch, in: .etcd))
        // The others may have been left broken by an earlier run that has already changed them.
        if stage.stage == .controlPlane, batch.contains(where: \.removesAPIServer) {
          try await pass(
            .controlPlane,
            hosts: survey.cluster.hosts(with: .controlPlane).map(\.name)
          )
        }
        if !hasSuccessors, batch.contains(where: \.removesKubelet) {
          try await awaitSuccessors()
          hasSuccessors = true
        }
        let nodes = stage.stage == .workers ? try await readyNodes(restarting: batch) : []
        let drained = try await drain(batch)
        let pods = try await readyPods(restarting: batch)
        if stage.stage == .controlPlane {
          try await run(survey.controlPlane.etcd?.steps(before: batch, in: .controlPlane))
        }
        if stage.stage == .workers {
          try state.update { $0.add(changedWorkers: batch.map(\.host)) }
        }
        try await change(batch, in: stage.stage)
        try await run(etcd?.steps(after: batch, in: .etcd))
        try await pass(stage.stage, hosts: part(of: batch, in: stage.stage))
        try await awaitReports(of: nodes)
        try await awaitProxies(on: batch.filter { $0.proxyAction == .restart }.map(\.host))
        if stage.stage == .workers { try await confirmCredentials(of: batch) }
        try await open(drained)
        try await awaitReturn(of: pods)
      }
      if stage.stage == .controlPlane {
        try await confirmCertificates(of: part(of: stage.hosts, in: .controlPlane))
      }
      try await run(etcd?.lastSteps)
      let isServed = survey.plan.stages.contains { $0.stage == .controlPlane }
      // No earlier stage has checked the API servers.
      if stage.stage == .objects, !isServed {
        try await pass(.controlPlane, hosts: survey.cluster.hosts(with: .controlPlane).map(\.name))
      }
      if !stage.objects.isEmpty, stage.stage != .etcd {
        let unchecked = stage.stage == .nodes ? uncheckedNodes(of: stage.objects) : []
        if !unchecked.isEmpty { try await pass(.workers, hosts: unchecked) }
        try await objects.apply(
          stage.stage,
          agreed: stage.objects,
          timeout: gate.timeout,
          events: events
        )
        if stage.stage == .objects { await events(.gatePassed(stage.stage.rawValue)) }
      }
    }
    if objects.bringsNetwork || survey.plan.stages.last?.stage != .addons { try await awaitNodes() }
    try await awaitRollouts()
    try state.update { $0.forgetChangedWorkers() }
    await journal.add("done")
  }

  /// Makes only the changes of the first stage, which start no component of Kubernetes.
  package func prepare() async throws {
    try await sendBinaries()
    for stage in survey.plan.stages where stage.stage == .prepare {
      for batch in stage.batches { try await change(batch, in: .prepare) }
    }
  }

  private func change(_ batch: [HostPlan], in stage: Stage) async throws {
    _ = try await fleet.all(of: batch.map(\.host)) { member in
      guard let plan = batch.first(where: { $0.host == member.spec.name }) else { return }
      try await apply(plan, stage: stage, on: member)
    }
  }

  /// The hosts of a batch that the stage's gate checks: not those that lost the stage's role.
  private func part(of batch: [HostPlan], in stage: Stage) -> [String] {
    let hosts = batch.map(\.host)
    guard let role = stage.role else { return hosts }
    return survey.cluster.hosts(with: role).map(\.name).filter(hosts.contains)
  }

  private func run(_ steps: [EtcdStep]?) async throws {
    let change = EtcdChange(cluster: survey.cluster, gate: gate, state: state)
    for step in steps ?? [] { try await change.run(step) }
  }

  /// The remedy for a member that cannot start, because it left etcd while its disk was away.
  private func remedy(for subject: String?, on host: String) -> String {
    guard subject == "unit:etcd.service" else { return "" }
    if let advice = survey.controlPlane.etcd?.advice { return "; \(advice.text)" }
    let start = "; if the log says that the member was removed, "
    let reset = "run `kubewright reset --host \(host)` first: it rejoins without data"
    if survey.cluster.hosts(with: .etcd).count > 1 { return start + reset }
    // `reset` asks only hosts with the role to remove a member.
    guard let other = survey.controlPlane.etcd?.retiring.first?.name else { return "" }
    return start + "give \(other) the role etcd in the spec for now, and " + reset
  }

  /// Sends the binaries of all stages to the hosts' caches.
  ///
  /// Only the transfer happens ahead. Each host installs a binary together with the unit that
  /// starts it, because after an interruption the host may boot with what it has.
  private func sendBinaries() async throws {
    let plans = Dictionary(grouping: survey.plan.stages.flatMap(\.hosts), by: \.host)
    let missing = try await fleet.all(of: Array(plans.keys)) { member -> [Binary] in
      let changed = Set(plans[member.spec.name]?.flatMap(\.changes).map(\.id) ?? [])
      let desired = (survey.host(member.spec.name)?.desired ?? []).map(\.resource)
      var binaries: [Digest: Binary] = [:]
      for case .binary(let binary) in desired where changed.contains(binary.id) {
        binaries[binary.digest] = binary
      }
      guard !binaries.isEmpty else { return [] }
      let ordered = binaries.values.sorted { $0.path < $1.path }
      return try await member.access.missing(ordered, desired: desired)
    }
    let cluster = survey.cluster.withAddresses(survey.facts)
    try await BinaryDelivery(missing, cluster: cluster, fleet: fleet, events: events).run()
  }

  /// Waits until all workers are Ready nodes, even if nothing was changed.
  /// - Throws: `Failure` or `Failures` with the reason why a host has not joined.
  package func awaitJoined() async throws {
    try await pass(.nodes, hosts: survey.workers)
  }

  /// Waits until all workloads of add-ons and manifests run, even if nothing was changed.
  /// - Throws: `Failure` (`deadline`) with the pod, its problem and a remedy.
  package func awaitRollouts() async throws {
    guard try await !gate.lacksNetwork(survey.workers) else {
      await events(
        .note(
          "the nodes become Ready after you install a pod network"
            + (survey.cluster.isHybrid
              ? " for hybrid nodes in the cluster, such as Cilium"
              : ", by hand or in spec.charts (network.cni.type is none)")
        )
      )
      return
    }
    // All workers may have been left out.
    guard !survey.workers.isEmpty || survey.skipped.isEmpty else { return }
    let watch = RolloutWatch(clients: gate.clients, objects: try await objects.workloads())
    guard await !watch.isEmpty else { return }
    do {
      try await gate.until("add-ons and manifests run", host: nil, watch.problem, watch.check)
    } catch let failure as Failure where failure.kind == .deadline {
      let explained = try await watch.explained(failure)
      // Workloads may wait for a worker that does not work.
      guard !survey.skipped.isEmpty else { throw explained }
      await events(.note("warning: \(explained)"))
      return
    }
    await events(.gatePassed(Stage.addons.rawValue))
  }

  /// The nodes that are about to change and that no gate has checked.
  ///
  /// They may not have registered yet: somebody may have just repaired a kubelet, and EKS may
  /// reject a host that needed no change.
  func uncheckedNodes(of objects: [ObjectChange]) -> [String] {
    let workers = survey.workers
    guard !survey.cluster.isEKS else { return workers }
    let passed = survey.plan.stages.first { $0.stage == .workers }?.hosts.map(\.host) ?? []
    return workers.filter { worker in
      !passed.contains(worker) && objects.contains { $0.name == "node/\(worker)" }
    }
  }

  /// Waits until the nodes are Ready whose hosts or objects were changed.
  private func awaitNodes() async throws {
    let stages = survey.plan.stages.filter { $0.stage >= .controlPlane }
    let touched = Set(stages.flatMap(\.hosts).map(\.host))
    let patched = stages.contains { $0.stage == .nodes }
    let nodes = survey.workers.filter { patched || touched.contains($0) }
    if !nodes.isEmpty { try await pass(.nodes, hosts: nodes) }
    // A new kube-proxy holds up no other host, so it may start while the run goes on.
    let started = stages.flatMap(\.hosts).filter { [.create, .start].contains($0.proxyAction) }
    try await awaitProxies(on: started.map(\.host))
  }

  private func apply(_ plan: HostPlan, stage: Stage, on member: Fleet.Member) async throws {
    guard let host = survey.host(plan.host) else { return }
    let request = ApplyRequest(
      cluster: survey.cluster.name,
      authority: survey.controlPlane.authority,
      host: plan.host,
      stage: stage.rawValue,
      desired: host.desired.map(\.resource),
      changes: plan.changes,
      manifest: survey.manifests[plan.host] ?? []
    )
    let steps = StepRecord()
    let result = try await member.access.apply(request, events) { event in
      switch event.phase {
      case .begin:
        let activity = StepActivity.of(event.id, in: request)
        await events(.stepBegan(host: plan.host, activity: activity))
      case .ok:
        await steps.done(event.id)
        await journal.add(
          "ok",
          host: plan.host,
          stage: stage.rawValue,
          subject: event.id.description
        )
        await events(.stepDone(host: plan.host, step: event.id.description))
        if !event.message.isEmpty { await events(.note("\(plan.host): \(event.message)")) }
      case .fail:
        await steps.failed(event)
        await journal.add(
          "fail",
          host: plan.host,
          stage: stage.rawValue,
          subject: event.id.description,
          detail: event.message
        )
        await events(
          .stepFailed(host: plan.host, step: event.id.description, message: event.message)
        )
      }
    }
    if result.exitCode == HostScript.foreignExitCode {
      throw Preflight.foreignCA(survey.cluster.name, host: plan.host, why: result.standardError)
    }
    let undone = await steps.missing(of: plan.changes.map(\.id))
    guard result.exitCode != 0 || !undone.isEmpty else { return }
    let event = await steps.failure
    let subject = event?.id.description ?? undone.first?.description
    throw Failure(
      .step,
      host: plan.host,
      "\(subject ?? "the script of stage \(stage.rawValue)") failed",
      why: event.map { ([$0.message] + $0.log).joined(separator: "\n") } ?? result.standardError,
      remedy: Self.continueRemedy + remedy(for: subject, on: plan.host)
    )
  }
}

/// The steps that a script has reported.
private actor StepRecord {
  private(set) var failure: StepEvent?
  private var finished: Set<ResourceID> = []

  func done(_ step: ResourceID) { finished.insert(step) }

  func failed(_ event: StepEvent) { failure = event }

  /// The steps without a success report, which count as failed even if the script succeeded.
  func missing(of steps: [ResourceID]) -> [ResourceID] { steps.filter { !finished.contains($0) } }
}
