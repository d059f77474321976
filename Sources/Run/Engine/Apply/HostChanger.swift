// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Planner
import Resources
import Spec
import Transport
import Values

/// Runs the steps that execute scripts on hosts.
struct HostChanger: Sendable {
  let observedState: ObservedState
  let fleet: Fleet
  let journal: Journal
  let events: EventSink

  func identify(_ hosts: [String]) async throws {
    let outcomes: Fleet.Outcomes<Void> = try await fleet.each(of: hosts) { member in
      guard let identity = observedState.identity(of: member.spec.name) else { return }
      _ = try await member.run(
        HostGuard.identifying(identity.host, as: identity.id),
        under: observedState.hostGuard(for: identity.host),
        or: "cannot write the machine's ID",
        remedy: Applier.continueRemedy,
        events: events
      )
    }
    try await tolerateFailedScripts(outcomes)
  }

  func discardState(of hosts: [String]) async throws {
    _ = try await fleet.all(of: hosts) { member in
      let host: String = member.spec.name
      guard let rebuild = observedState.hosts.first(where: { $0.host == host })?.rebuild else {
        return
      }
      await events(.stepBegan(host: host, activity: "discarding the state of its node"))
      let warnings: String = try await member.run(
        rebuild.script,
        under: observedState.hostGuard(for: host),
        or: "cannot discard the state of its node",
        remedy:
          "fix the cause or reboot the host, then run `kubewright up`, which finishes the rebuild",
        events: events
      )
      for line in warnings.split(separator: "\n") {
        await events(.note("warning: \(host): \(TerminalText.escape(String(line)))"))
      }
      await journal.add(.ok, host: host, stage: Stage.workers.rawValue, subject: "rebuild")
      await events(.stepDone(host: host, step: "discarded the state of its node"))
    }
  }

  func shareNodes(with hosts: [String]) async throws {
    let script: String = NodeLists.script(from: observedState.hosts.flatMap(\.desired))
    let outcomes: Fleet.Outcomes<Void> = try await fleet.each(of: hosts) { member in
      _ = try await member.run(
        script,
        or: "cannot update its list of nodes, so its pods may not reach new nodes",
        remedy: Applier.continueRemedy,
        within: observedState.skipped[member.spec.name] == nil ? nil : .seconds(30)
      )
    }
    try await tolerateFailedScripts(outcomes)
  }

  /// Turns failed scripts and errors of skipped hosts into warnings, and throws any other failure.
  ///
  /// A broken disk must not hold up other hosts. The next change on that host reports the error
  /// again.
  private func tolerateFailedScripts(_ outcomes: Fleet.Outcomes<Void>) async throws {
    let failures: [Failure] = outcomes.failures().sorted { $0.key < $1.key }.map(\.value)
    guard failures.allSatisfy({ $0.kind == .step || observedState.skipped[$0.host ?? ""] != nil })
    else { throw Failures(failures) }
    for failure in failures { await events(.note("warning: \(failure)")) }
  }

  /// Takes an etcd snapshot before an upgrade to `release`, or before an adoption if that is nil.
  ///
  /// The pre-upgrade snapshot is kept longer than other snapshots, even if the upgrade is
  /// interrupted. If no server has been changed yet (`hasBegun` is false), the snapshot of an
  /// earlier attempt is moved aside, because it lacks the writes since then.
  func saveEtcd(on hosts: [String], before release: KubernetesVersion?, hasBegun: Bool) async throws
  {
    let isMixed: Bool = Set((observedState.running?.releases ?? [:]).values.map(\.minor)).count > 1
    if let release, !hasBegun, !isMixed {
      let stale: [String] = observedState.facts.filter {
        $0.value.upgradeSnapshots?.contains(release) == true
      }.map(\.key)
      let aside: String = "\(HostSnapshot.directory)/before-earlier-\(release).db"
      let path: String = HostSnapshot.path(before: release)
      _ = try await fleet.all(of: stale) {
        try await $0.run(
          "[ ! -e \(path) ] || " + Shell.command(["mv", "-f", path, aside]) + "\n",
          or: "cannot move an earlier attempt's snapshot aside",
          remedy: Applier.continueRemedy
        )
      }
    }
    let keep = max(1, observedState.cluster.etcd.snapshots.keep)
    for member in hosts.compactMap({ fleet[$0] }) {
      let output = try await member.run(
        release.map { Shell.command([EtcdSnapshots.script, "\(keep)", "", "\($0)"]) + "\n" }
          ?? EtcdSnapshots.script(
            beforeTakeoverOf: member.spec,
            isResumed: AdoptionSnapshot(observedState).isResumed
          ),
        or: release == nil
          ? "cannot save etcd before the takeover, so nothing was taken over"
          : "cannot save etcd before the upgrade, so nothing was upgraded",
        remedy: Applier.continueRemedy
      )
      let path = TerminalText.escape(String(output.prefix { $0 != "\n" }))
      await events(.stepDone(host: member.spec.name, step: "saved etcd in \(path)"))
    }
  }

  func change(_ batch: [HostPlan], in stage: Stage) async throws {
    _ = try await fleet.all(of: batch.map(\.host)) { member in
      guard let plan = batch.first(where: { $0.host == member.spec.name }) else { return }
      try await change(plan, in: stage, member.access)
    }
  }

  private func change(_ plan: HostPlan, in stage: Stage, _ access: any HostAccess) async throws {
    let request = ApplyRequest(
      cluster: observedState.cluster.name,
      authority: observedState.authority,
      host: plan.host,
      stage: stage.rawValue,
      desired: observedState.desired(on: plan.host).map(\.resource),
      changes: plan.changes,
      manifest: observedState.manifests[plan.host] ?? []
    )
    let reports = Reports()
    let exits = ExitReporter(fleet: fleet, cluster: observedState.cluster, events: events)
    let result = try await access.apply(request, events) { event in
      guard event.phase != .exited else {
        return await exits.exited(event.id.name, on: plan.host, result: event.message)
      }
      await show(event, on: plan.host, StepActivity.of(event.id, in: request))
      guard event.phase != .begin else { return }
      await reports.add(event)
      await journal.add(
        event.phase == .ok ? .ok : .fail,
        host: plan.host,
        stage: stage.rawValue,
        subject: event.id.description,
        detail: event.phase == .ok ? nil : observedState.cluster.redacting(event.message)
      )
    }
    if result.exitCode == HostScript.foreignExitCode {
      throw KeyChecks.foreignCA(
        observedState.cluster.name,
        host: plan.host,
        why: result.standardError
      )
    }
    // A change that did not report success counts as failed, even if the script succeeded.
    let done = await reports.done
    let failure = await reports.failure
    let undone = plan.changes.first { !done.contains($0.id) }?.id
    guard result.exitCode != 0 || undone != nil else { return }
    let subject = failure?.id ?? undone
    var remedy = Applier.continueRemedy
    if subject == ResourceID(kind: Unit.kind, name: "etcd.service") {
      remedy = "\(remedy)\(advice(for: plan.host))"
    }
    throw Failure(
      .step,
      host: plan.host,
      "\(subject?.description ?? "the script of stage \(stage.rawValue)") failed",
      why: observedState.cluster.redacting(
        failure.map { ([$0.message] + $0.log).joined(separator: "\n") } ?? result.standardError
      ),
      remedy: remedy
    )
  }

  /// Returns the remedy for an etcd member that was removed while its disk was unavailable.
  private func advice(for host: String) -> Remedy {
    if let advice = observedState.etcd?.advice { return "; \(advice)" }
    let start = "; if the log says that the member was removed, "
    let reset: Remedy = "run \(.resetHost(host)) first: it rejoins without data"
    if observedState.names(with: .etcd).count > 1 { return "\(start)\(reset)" }
    // `reset` sends the member removal only to hosts that have the etcd role in the spec.
    guard let other = observedState.etcd?.retiring.first?.name else { return "" }
    return "\(start)\(.giveEtcdRole([other])) in the spec for now, and \(reset)"
  }

  /// Removes everything that the hosts' manifests list.
  func reset(_ hosts: [String]) async throws {
    let manifests = Dictionary(observedState.departures.map { ($0.host.name, $0.manifest) }) { $1 }
    await events(.removalBegan(steps: manifests.values.reduce(0) { $0 + $1.count }))
    _ = try await fleet.all(of: hosts) { member in
      let host = member.spec.name
      let result = try await member.access.reset(
        manifests[host] ?? [],
        of: observedState.cluster.name,
        events
      ) {
        await show($0, on: host, StepActivity.of($0.id, .remove))
      }
      guard result.exitCode == 0 else {
        throw Failure(
          .step,
          "reset did not finish (exit \(result.exitCode))",
          why: result.standardError.isEmpty ? result.standardOutput : result.standardError,
          remedy: Remedy("fix the cause, then \(.runAgain)")
        )
      }
      await journal.add(.removed, host: host)
      await events(
        .note("\(host): the cluster is removed; data in local and hostPath volumes stays")
      )
    }
  }

  private func show(_ event: StepEvent, on host: String, _ activity: @autoclosure () -> String)
    async
  {
    let step = event.id.description
    switch event.phase {
    case .begin: await events(.stepBegan(host: host, activity: activity()))
    case .exited: return
    case .ok:
      await events(.stepDone(host: host, step: step))
      if !event.message.isEmpty { await events(.note("\(host): \(event.message)")) }
    case .fail:
      await events(
        .stepFailed(host: host, step: step, message: observedState.cluster.redacting(event.message))
      )
    }
  }
}

/// The results that a script has reported.
private actor Reports {
  private(set) var failure: StepEvent?
  private(set) var done: Set<ResourceID> = []

  func add(_ event: StepEvent) {
    if event.phase == .ok { done.insert(event.id) } else { failure = event }
  }
}
