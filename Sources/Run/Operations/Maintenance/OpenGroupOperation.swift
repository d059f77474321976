// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Engine
package import Planner
import Spec
import Transport
import Values

/// Admits the machines that have announced themselves, and removes the members that are gone.
package struct OpenGroupOperation: Sendable {
  /// Returns connections to these hosts, which open at first use.
  typealias Connect = @Sendable ([HostSpec]) -> Fleet

  private let session: ClusterSession
  private let timeout: Duration

  /// `timeout` is the time limit of each wait.
  package init(_ session: ClusterSession, timeout: Duration) {
    self.session = session
    self.timeout = timeout
  }

  /// Whether the spec has open groups, and is the one that was applied last.
  package var isReady: Bool {
    !session.cluster.openGroups.isEmpty && session.state.hasAuthorities
      && (try? session.state.read())?.agreedSpec == session.specText
  }

  /// Returns what `run` would do.
  package func plan() async throws -> OpenGroupPlan {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    return try await OpenGroupState(session, clients).plan
  }

  /// Changes the members if the user `agrees`, and returns the machines that have failed to join.
  ///
  /// The result includes nodes that do not become Ready, although they stay members.
  @discardableResult
  package func run(agrees: (OpenGroupPlan) async throws -> Bool = { _ in true }) async throws
    -> [MachineNote]
  {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    let outcome: Outcome = try await run(
      clients,
      asService: false,
      repairs: false,
      retries: { _ in true },
      agrees: agrees
    )
    guard !outcome.joined.isEmpty else { return outcome.failed }
    let check: HealthCheck = HealthCheck(
      clients: clients,
      timeout: timeout,
      awaitsNetwork: session.cluster.needsPodNetwork && session.cluster.manifests.isEmpty
        && session.cluster.allCharts.isEmpty,
      events: session.events
    )
    do {
      try await check.pass(.nodes, hosts: outcome.joined)
      return outcome.failed
    } catch let failure as Failure where failure.kind == .deadline {
      return try await outcome.failed
        + clients.nodes(outcome.joined).filter { !$0.ready }.map {
          MachineNote(.failed, $0.name, "its node is not Ready: \($0.reason)", at: .now())
        }
    }
  }

  struct Outcome {
    var joined: [String] = []
    var failed: [MachineNote] = []
    /// Why the setup ended early, if no machine was the cause.
    fileprivate var error: (any Error)?
  }

  /// Changes the members, and does not wait until new nodes are Ready.
  ///
  /// With `asService`, it skips machines that have just failed, and leaves slow work to the next
  /// run if more machines announce themselves. `retries` gets the hosts that have missed a
  /// membership change, and returns whether to update them now. `repairs` includes broken members.
  func run(
    _ clients: ClusterClients,
    asService: Bool,
    repairs: Bool = true,
    retries: @Sendable ([String]) async -> Bool,
    agrees: (OpenGroupPlan) async throws -> Bool
  )
    async throws
    -> Outcome
  {
    let client: OpenGroupClient = OpenGroupClient(clients)
    let record: StateRecord = try session.state.read()
    let observedState: OpenGroupState = try await OpenGroupState(
      session,
      clients,
      pausesFailed: asService,
      repairsMembers: repairs
    )
    let known: [String] = session.cluster.hosts.map(\.name) + observedState.plan.joining.map(\.name)
    // The kubelet of a removed member registers again when it starts.
    let strays: [String] = observedState.nodes.keys.filter {
      record.removedHosts?[$0]?.group != nil && !known.contains($0)
    }
    let wanted: [String] = observedState.plan.joining.map(\.title)
    // Delete the announcements that need no join now, so that they do not fill the ConfigMap quota.
    let kept: [String] = wanted + observedState.plan.waiting
    try await client.delete(observedState.postings.filter { !kept.contains($0.title) })
    var hasWork: Bool = observedState.plan.changesMembers || !strays.isEmpty
    let outdated: [HostSpec] = session.cluster.hosts.filter {
      record.outdatedHosts?.contains($0.name) == true
        && $0.canBeUpdated(with: observedState.nodes)
    }
    if !hasWork, !outdated.isEmpty, await retries(outdated.map(\.name)) {
      hasWork =
        try await OpenGroupState.silent(outdated, session.source.connect).count < outdated.count
    }
    guard hasWork else {
      try await publish(observedState.plan.notes, after: observedState, to: clients)
      return Outcome()
    }

    let answered: [String] =
      wanted + session.cluster.members.map(\.title)
      + (observedState.notes + observedState.plan.notes).map(\.machine)
    let hasArrivals: @Sendable () async -> Bool = {
      guard asService, let postings = try? await client.postings(of: session.cluster.openGroups)
      else { return false }
      return postings.contains { !answered.contains($0.title) }
    }
    // Only now take the lock, so that an idle service keeps no operator waiting.
    return try await session.withAppliedSpec(.changeMembers) { current in
      let limit: Duration = session.minimumTimeout.limit(.seconds(30))
      let setup: MemberSetup =
        MemberSetup(session: current, client: client, limit: limit, hasArrivals: hasArrivals)
      var outcome: Outcome = Outcome()
      let plan: OpenGroupPlan = observedState.plan
      let broken: [HostSpec] = session.cluster.members.filter { plan.faults[$0.name] != nil }
      var attempts: MemberRepairs = observedState.repairs
      var retired: [MachineNote] = []
      let steps: [ProcedureStep] = [
        ProcedureStep("check the plan", .reads) {
          // A member may have returned while the user was asked, or while this run waited.
          let nodes: [String: MemberNode] = try await client.nodes()
          guard current.cluster == session.cluster,
            try current.refusal(of: .join) == observedState.refusal,
            (Array(plan.removals.keys) + plan.faults.keys)
              .allSatisfy({ nodes[$0] == observedState.nodes[$0] })
          else { throw Failure.overtaken }
        },
        ProcedureStep("remove members") {
          for name in strays { try await client.deleteNode(name, session.events) }
          var removals: [String: String] = plan.removals
          for host in broken {
            let fault: String = plan.faults[host.name] ?? ""
            // Count the attempt first, so that one that ends the service is not repeated at once.
            attempts.noteAttempt(on: host, at: .now())
            try await MaintenanceStatus.write(attempts, as: .repairs, to: clients)
            if removals[host.name] == nil {
              await session.events(.note("\(host.name) is set up again: \(fault)"))
            } else if try await setup.retire(host) {
              retired.append(
                MachineNote(retired: host.title, hostKey: host.ssh?.hostKey, fault, at: .now())
              )
            } else {
              removals[host.name] = nil
            }
          }
          try await setup.remove(removals)
        },
        ProcedureStep("admit machines") {
          outcome = try await admit(observedState, setup)
          try await publish(
            plan.notes + retired + outcome.failed,
            after: observedState,
            to: clients
          )
          if let error = outcome.error { throw error }
          for host in broken where outcome.joined.contains(host.name) {
            attempts.noteSetup(of: host)
            try await MaintenanceStatus.write(attempts, as: .repairs, to: clients)
          }
          try await client.delete(observedState.postings.filter { wanted.contains($0.title) })
        },
        ProcedureStep("update the lists of nodes") { try await setup.updateOutdatedHosts() },
      ]
      _ = try await current.carryOut(
        Procedure(plan: observedState.plan, steps: steps),
        timeout: timeout
      ) {
        $0.changesMembers ? try await agrees($0) : true
      }
      return outcome
    }
  }

  /// Records why a renewal has skipped members that answer, so that a later run repairs them.
  func record(skipped: [String: Failure], _ clients: ClusterClients) async throws {
    guard !session.cluster.openGroups.isEmpty else { return }
    let previous: MemberRepairs = try await MaintenanceStatus(readFrom: clients).repairs
    var repairs: MemberRepairs = previous
    repairs.note(
      skipped: skipped.filter { !$0.value.isAbsence }.mapValues(\.what),
      of: session.cluster.members,
      at: .now()
    )
    if repairs != previous { try await MaintenanceStatus.write(repairs, as: .repairs, to: clients) }
  }

  private func admit(_ observedState: OpenGroupState, _ setup: MemberSetup) async throws
    -> Outcome
  {
    let joining: [HostSpec] = observedState.plan.joining
    // A member joins again if its node was deleted, if it is broken, or if its system or its address
    // is new.
    try setup.session.state.update { record in
      for (index, known) in record.hosts.enumerated() {
        guard let host = joining.first(where: { $0.name == known.name }),
          let phase = host.membership?.phase
        else { continue }
        record.hosts[index].membership?.phase = phase
        record.hosts[index].nodeIP = host.nodeIP
        record.hosts[index].ssh.address = host.nodeIP.description
      }
    }
    var failures: [String: Failure] = [:]
    var interruption: (any Error)?
    do { try await setup.admit(joining, failed: &failures) } catch  where !Task.isCancelled {
      interruption = error
    }
    return Outcome(
      joined: joining.map(\.name).filter { failures[$0] == nil },
      failed: joining.compactMap { host in
        guard let failure = failures[host.name] else { return nil }
        let reason: String = failure.what + (failure.why.map { ": \($0)" } ?? "")
        return MachineNote(
          failed: host.title,
          hostKey: host.ssh?.hostKey,
          reason,
          after: observedState.notes,
          at: .now()
        )
      },
      error: interruption
    )
  }

  private func publish(
    _ new: [MachineNote],
    after observedState: OpenGroupState,
    to clients: ClusterClients
  )
    async throws
  {
    let now: Timestamp = .now()
    for note in new where !observedState.notes.contains(where: { $0.text == note.text }) {
      await session.events(.note("warning: \(note.text)"))
    }
    let settled: [String] =
      new.map(\.machine) + observedState.plan.joining.map(\.title)
    let kept: [MachineNote] = observedState.notes.filter {
      $0.kind != .held && $0.isRecent(at: now) && !settled.contains($0.machine)
    }
    // Forged announcements must not push out the notes about real machines.
    let ordered: [MachineNote] = new + kept
    let all: [MachineNote] = Array(
      (ordered.filter { $0.kind != .refused } + ordered.filter { $0.kind == .refused }).prefix(100)
    )
    guard all != observedState.notes else { return }
    try await MaintenanceStatus.write(all, as: .notes, to: clients)
  }
}

extension HostSpec {
  /// The host's title, which matches the title of its announcement.
  fileprivate var title: String { "\(name) at \(nodeIP)" }
}
