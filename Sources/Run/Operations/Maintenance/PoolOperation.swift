// SPDX-License-Identifier: Apache-2.0

package import Engine
package import Planner
package import Spec
import Values

/// Admits the machines that have announced themselves, and removes the members that are gone.
package struct PoolOperation: Sendable {
  /// Returns connections to these hosts, which open at first use.
  package typealias Connect = @Sendable ([HostSpec]) -> Fleet

  private let session: ClusterSession
  private let timeout: Duration
  private let connect: Connect

  /// `timeout` is the time limit of each wait.
  package init(_ session: ClusterSession, timeout: Duration, connect: @escaping Connect) {
    self.session = session
    self.timeout = timeout
    self.connect = connect
  }

  /// Whether the spec has open groups, and is the one that was applied last.
  package var isReady: Bool {
    !session.cluster.openGroups.isEmpty && session.state.hasAuthorities
      && (try? session.state.read())?.agreedSpec == session.specText
  }

  /// Returns what `run` would do.
  package func plan() async throws -> PoolPlan {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    return try await PoolState(session, clients, connect: connect).plan
  }

  /// Runs `body` with the members that the record has now.
  package func withMembers<Value>(_ body: (ClusterSession) async throws -> Value) async throws
    -> Value
  {
    guard try !session.isCurrent() else { return try await body(session) }
    return try await with(session.state.read().completing(session.cluster), body)
  }

  /// Changes the members if the user `agrees`, and returns the machines that have failed to join.
  @discardableResult
  package func run(agrees: (PoolPlan) async throws -> Bool = { _ in true }) async throws
    -> [PoolNote]
  {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    return try await run(clients, retries: { true }, agrees: agrees)
  }

  /// `retries` says whether to update the hosts now that have missed a change of the members.
  func run(
    _ clients: ClusterClients,
    retries: @Sendable () async -> Bool,
    agrees: (PoolPlan) async throws -> Bool
  )
    async throws
    -> [PoolNote]
  {
    let client: PoolClient = PoolClient(clients)
    let observedState: PoolState = try await PoolState(session, clients, connect: connect)
    let record: StateRecord = try session.state.read()
    let known: [String] = session.cluster.hosts.map(\.name) + observedState.plan.joining.map(\.name)
    // The kubelet of a removed member registers again when it starts.
    let strays: [String] = observedState.nodes.keys.filter {
      record.removedHosts?[$0]?.group != nil && !known.contains($0)
    }
    let wanted: [String] = observedState.plan.joining.map(\.title)
    // Announcements that are answered must not fill the quota during a join.
    try await client.delete(observedState.postings.filter { !wanted.contains($0.title) })
    var hasWork: Bool = observedState.plan.changesMembers || !strays.isEmpty
    let outdated: [HostSpec] = session.cluster.hosts.filter {
      record.outdatedHosts?.contains($0.name) == true
        && observedState.nodes[$0.name]?.silentSince == nil
    }
    if !hasWork, !outdated.isEmpty, await retries() {
      hasWork = try await PoolState.silent(outdated, connect).count < outdated.count
    }
    var failed: [PoolNote] = []
    if hasWork {
      if observedState.plan.changesMembers, try await !agrees(observedState.plan) { return [] }
      failed = try await session.exclusively(createsState: false) {
        guard isReady else { throw Failure(.locked, "another spec was applied in the meantime") }
        for name in strays { try await client.deleteNode(name) }
        try await remove(observedState.plan.removals, client)
        // A member whose node was deleted, or whose system is new, joins again.
        try session.state.update { record in
          for index in record.hosts.indices {
            let again: HostSpec? = observedState.plan.joining.first {
              $0.name == record.hosts[index].name
            }
            guard let phase = again?.membership?.phase else { continue }
            record.hosts[index].membership?.phase = phase
          }
        }
        return try await admit(observedState, client)
      }
    }
    try await publish(observedState.plan.notes + failed, after: observedState, to: clients)
    try await client.delete(observedState.postings.filter { wanted.contains($0.title) })
    return failed
  }

  private func remove(_ members: [String: String], _ client: PoolClient) async throws {
    guard !members.isEmpty else { return }
    for (name, reason) in members.sorted(by: { $0.key < $1.key }) {
      try await client.deleteNode(name)
      await session.events(.note("\(name) is removed: \(reason)"))
    }
    try session.state.forgetMembers(Array(members.keys), of: session.cluster)
    try await session.state.share()
  }

  /// Sets up all machines together, and goes on without each host that fails.
  private func admit(_ observedState: PoolState, _ client: PoolClient) async throws -> [PoolNote] {
    var waiting: [HostSpec] = observedState.plan.joining
    var width: Int = waiting.count
    var failed: [PoolNote] = []
    var leftOut: [String: Failure] = [:]
    for host in session.cluster.hosts where host.roles == [.worker] {
      guard observedState.nodes[host.name]?.silentSince != nil,
        observedState.plan.removals[host.name] == nil,
        !waiting.contains(where: { $0.name == host.name })
      else { continue }
      leftOut[host.name] = Failure(.unreachable, host: host.name, "its node is silent")
    }
    while true {
      let batch: [HostSpec] = Array(waiting.prefix(width))
      var cluster: ClusterSpec = try session.state.read().completing(session.cluster)
      let new: [HostSpec] = batch.filter { new in !cluster.hosts.contains { $0.name == new.name } }
      // Later runs get the order of the record, and the lists of nodes must stay the same.
      cluster.hosts = cluster.listedHosts + (cluster.members + new).sorted { $0.name < $1.name }
      let later: [String] = waiting.dropFirst(width).map(\.name)
      var absent: [String: Failure] = leftOut
      for name in later where cluster.hosts.contains(where: { $0.name == name }) {
        absent[name] = Failure(.step, host: name, "it joins later")
      }
      do {
        try await with(cluster) { try await setUp(batch, in: $0, without: absent) }
        for host in batch { await session.events(.note("\(host.name) has joined")) }
        waiting.removeFirst(batch.count)
        if waiting.isEmpty { return failed }
      } catch {
        let joined: [String] = try session.state.knownHosts().filter {
          $0.membership?.phase == .joined
        }.map(\.name)
        let open: [HostSpec] = batch.filter { !joined.contains($0.name) }
        let blame: Blame = Blame(error, newcomers: open.map(\.name), in: cluster, leftOut: leftOut)
        if blame.needsSingleRuns {
          width = 1
          continue
        }
        guard !blame.newcomers.isEmpty || !blame.others.isEmpty else { throw error }
        leftOut.merge(blame.others) { $1 }
        for host in open {
          guard let failure = blame.newcomers[host.name] else { continue }
          let reason: String = failure.what + (failure.why.map { ": \($0)" } ?? "")
          failed.append(
            PoolNote(failed: host.title, reason, after: observedState.notes, at: .now())
          )
          waiting.removeAll { $0.name == host.name }
          guard try session.state.knownHosts().contains(where: { $0.name == host.name }) else {
            continue
          }
          try await remove([host.name: "it could not join"], client)
        }
      }
    }
  }

  private func setUp(_ batch: [HostSpec], in run: ClusterSession, without absent: [String: Failure])
    async throws
  {
    var observer: Observer = run.stateReader.observer(for: .admit, in: .infrastructure)
    observer.failed = absent
    // The pod network of a machine that returns may have the subnet of another node.
    observer.rebuilds = batch.filter { $0.membership?.phase == .returning }.map(\.name)
    let found: ObservedCluster = try await observer.observe()
    let skipped: [Failure] = batch.compactMap { host in
      var failure: Failure? = found.observedState.skipped[host.name]
      failure?.host = host.name
      return failure
    }
    guard skipped.isEmpty else { throw Failures(skipped) }
    let plan: ClusterPlan = try Planner.plan(found.observedState, for: .admit)
    if let loss = plan.losses.first {
      let host: String? = observer.rebuilds.first { loss.name.hasPrefix("\($0):") }
      throw Failure(.state, host: host, "joining would \(loss)", remedy: "reset the machine")
    }
    await run.events(.follows(plan))
    try await Applier(found, run.stateReader, timeout: timeout).run(plan.steps)
  }

  private func with<Value>(_ cluster: ClusterSpec, _ body: (ClusterSession) async throws -> Value)
    async throws -> Value
  {
    let new: [HostSpec] = cluster.members.filter { session.fleet[$0.name]?.spec.ssh != $0.ssh }
    return try await PoolState.with(connect(new)) {
      try await body(session.with(cluster, adding: $0.members))
    }
  }

  private func publish(
    _ new: [PoolNote],
    after observedState: PoolState,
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
    let kept: [PoolNote] = observedState.notes.filter {
      $0.kind != .held && $0.isRecent(at: now) && !settled.contains($0.machine)
    }
    // Forged announcements must not push out the notes about real machines.
    let ordered: [PoolNote] = new + kept
    let all: [PoolNote] = Array(
      (ordered.filter { $0.kind != .refused } + ordered.filter { $0.kind == .refused }).prefix(100)
    )
    guard all != observedState.notes else { return }
    try await MaintenanceStatus.write(all, as: .notes, to: clients)
  }
}

extension HostSpec {
  /// The same as that of its announcement.
  fileprivate var title: String { "\(name) at \(nodeIP)" }
}

/// The hosts that an error of a join is about.
private struct Blame {
  var newcomers: [String: Failure] = [:]
  /// Workers that the next try leaves out.
  var others: [String: Failure] = [:]
  /// Whether one of several machines has failed, and the error does not say which.
  var needsSingleRuns: Bool = false

  init(
    _ error: any Error,
    newcomers names: [String],
    in cluster: ClusterSpec,
    leftOut: [String: Failure]
  ) {
    let failures: [Failure] = Failures(in: error).failures
    let workers: [String] = cluster.hosts.filter { $0.roles == [.worker] }.map(\.name)
    for failure in failures {
      guard let host = failure.host else { continue }
      if names.contains(host) {
        newcomers[host] = failure
      } else if workers.contains(host), leftOut[host] == nil {
        others[host] = failure
      }
    }
    guard newcomers.isEmpty, others.isEmpty, let failure = failures.first, failure.host == nil,
      [.deadline, .preflight].contains(failure.kind), let only = names.first
    else { return }
    if names.count > 1 { needsSingleRuns = true } else { newcomers[only] = failure }
  }
}
