// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import PKI
import Planner
import Spec
import Values

/// Sets up admitted machines, and updates the lists of nodes on the other hosts.
///
/// The caller holds the locks.
struct MemberSetup: Sendable {
  let session: ClusterSession
  let client: OpenGroupClient
  /// How long a host may keep other machines waiting.
  let limit: Duration
  /// Returns whether further machines have announced themselves, so that the run should end early.
  let hasArrivals: @Sendable () async -> Bool

  /// Deletes the nodes of members and forgets the members; each value is the reason.
  ///
  /// It also deletes the keys of all earlier members, so that no successor gets them.
  func remove(_ members: [String: String]) async throws {
    for (name, reason) in members.sorted(by: { $0.key < $1.key }) {
      try await client.deleteNode(name, session.events)
      await session.events(.note("\(name) is removed: \(reason)"))
    }
    if !members.isEmpty { try session.state.forgetMembers(Array(members.keys), of: cluster()) }
    let record: StateRecord = try session.state.read()
    let listed: [String] =
      session.cluster.listedHosts.map(\.name)
      + (record.removedHosts ?? [:]).filter { $0.value.group == nil }.keys
    try session.stateReader.store.removeKubeletKeys(except: Set(listed + record.hosts.map(\.name)))
    if !members.isEmpty { try await session.state.share() }
  }

  /// Ends the kubelet and the pods of a member that still runs, and returns whether that worked.
  func retire(_ member: HostSpec) async throws -> Bool {
    let outcomes: Fleet.Outcomes<String> = try await session.fleet.each(of: [member.name]) {
      try await $0.run(MemberScripts.retire, or: "cannot end its pods", remedy: "shut it down")
    }
    for failure in outcomes.failures().values { await session.events(.note("warning: \(failure)")) }
    return (try? outcomes[member.name]?.get()) != nil
  }

  /// Sets up the machines together, and adds their failures to `failed`, by name.
  ///
  /// The setup of a slow machine is interrupted, and resumed after the others.
  func admit(_ machines: [HostSpec], failed: inout [String: Failure]) async throws {
    let previous: [String: MemberNode] = try await client.nodes()
    // Machines that are already recorded go last, because they may have been slow in the last run.
    let recorded: [String] = try cluster().members.map(\.name)
    var batches: [[HostSpec]] = [
      machines.filter { !recorded.contains($0.name) },
      machines.filter { recorded.contains($0.name) },
    ]
    while !batches.isEmpty {
      let batch: [HostSpec] = batches.removeFirst()
      guard !batch.isEmpty else { continue }
      let slow: SlowHostWatchdog = SlowHostWatchdog(
        among: Set(try cluster(with: batch).hosts.filter(\.isOnlyWorker).map(\.name)),
        limit: limit,
        hasQueue: hasArrivals
      )
      do {
        try await slow.watching { try await run(on: batch) }
        for host in batch { await session.events(.note("\(host.name) has joined")) }
      } catch {
        try Task.checkCancellation()
        let joined: [String] = try cluster().members.filter(\.hasJoined).map(\.name)
        let open: [HostSpec] = batch.filter { !joined.contains($0.name) }
        let late: [HostSpec] = open.filter { slow.interrupted.contains($0.name) }
        guard let causes = try await causes(of: error, among: open.map(\.name)) else {
          batches = open.map { [$0] } + batches
          continue
        }
        let broken: [String: Failure] = causes.filter { !slow.interrupted.contains($0.key) }
        guard !broken.isEmpty || !late.isEmpty else { throw error }
        failed.merge(broken) { $1 }
        try await giveUp(Set(broken.keys), nodesBefore: previous)
        for host in late {
          await session.events(.note("\(host.name) is slow, so other machines join first"))
        }
        batches.insert(open.filter { broken[$0.name] == nil && !late.contains($0) }, at: 0)
        // Resume the slow machines only if no new ones are waiting. Otherwise the next run picks
        // them up from the record or from a new announcement.
        if await !hasArrivals() { batches.append(late) }
      }
    }
  }

  /// Removes the machines whose setup has failed.
  ///
  /// A machine that already had a node may have pods and volumes, so it stays for `up` to repair.
  private func giveUp(_ machines: Set<String>, nodesBefore: [String: MemberNode]) async throws {
    var removals: [String: String] = [:]
    try session.state.update { record in
      for (index, host) in record.hosts.enumerated() where machines.contains(host.name) {
        if nodesBefore[host.name]?.hasSubnet == true {
          record.hosts[index].membership?.phase = .joined
        } else if host.membership != nil {
          removals[host.name] = "it could not join"
        }
      }
    }
    try await remove(removals)
  }

  /// Updates the hosts that have missed a change of the members.
  ///
  /// Workers follow in batches, so that a machine that arrives does not wait for a large cluster.
  func updateOutdatedHosts() async throws {
    guard let names = try session.state.read().outdatedHosts else { return }
    let nodes: [String: MemberNode] = try await client.nodes()
    var pending: [HostSpec] = try cluster().hosts.filter {
      names.contains($0.name) && $0.canBeUpdated(with: nodes)
    }
    while !pending.isEmpty {
      let batch: [HostSpec] = Array(pending.prefix(session.fleet.width))
      let workers: Set<String> = Set(batch.filter(\.isOnlyWorker).map(\.name))
      do {
        try await SlowHostWatchdog(among: workers, limit: limit, hasQueue: hasArrivals).watching {
          try await run(on: batch)
        }
        pending.removeFirst(batch.count)
      } catch {
        let broken: Set<String> = workers.intersection(
          Failures(in: error).failures.compactMap(\.host)
        )
        guard !broken.isEmpty else { throw error }
        await session.events(.note("warning: \(error)"))
        pending.removeAll { broken.contains($0.name) }
      }
      if await hasArrivals() { return }
    }
  }

  /// Returns the machines that caused `error`; nil if only a run for each machine can tell.
  private func causes(of error: any Error, among machines: [String]) async throws
    -> [String: Failure]?
  {
    let failures: [Failure] = Failures(in: error).failures
    var causes: [String: Failure] = [:]
    for name in machines { causes[name] = failures.first { $0.host == name } }
    guard causes.isEmpty, let failure = failures.first, failure.host == nil,
      [.deadline, .preflight].contains(failure.kind)
    else { return causes }
    if failure.kind == .deadline {
      let nodes: [String: MemberNode] = try await client.nodes()
      for name in machines where nodes[name] == nil { causes[name] = failure }
    }
    guard causes.isEmpty, let only = machines.first else { return causes }
    return machines.count == 1 ? [only: failure] : nil
  }

  /// Returns the spec with the recorded members and `hosts`.
  private func cluster(with hosts: [HostSpec] = []) throws -> ClusterSpec {
    var cluster: ClusterSpec = try session.state.read().completing(session.cluster)
    let new: [HostSpec] = hosts.filter { new in !cluster.hosts.contains { $0.name == new.name } }
    // Sort the members as the record does, so that later runs render identical lists of nodes.
    cluster.hosts = cluster.listedHosts + (cluster.members + new).sorted { $0.name < $1.name }
    return cluster
  }

  /// Repairs the records on machines that join again; the run that follows reports any failure.
  private func mend(_ hosts: [HostSpec], _ fleet: Fleet) async throws {
    let name: String = session.cluster.name
    let again: [HostSpec] = hosts.filter {
      $0.membership?.phase == .returning
        || !$0.hasJoined && session.cluster.members.map(\.name).contains($0.name)
    }
    _ = try await fleet.each(of: again.map(\.name)) { member -> String in
      let found: ProbeResult = try await member.access.probe()
      let script: String? = MemberScripts.mend(
        manifest: found.manifest,
        identity: found.facts.identity,
        of: member.spec.name,
        in: name
      )
      guard let script else { return "" }
      return try await member.output(of: script)
    }
  }

  /// Reads and changes `hosts` and the servers.
  private func run(on hosts: [HostSpec]) async throws {
    let names: Set<String> = Set(hosts.map(\.name))
    try await session.connecting(to: cluster(with: hosts)) { run in
      try await mend(hosts, run.fleet)
      var others: [String: Failure] = [:]
      for host in run.cluster.hosts where host.isOnlyWorker && !names.contains(host.name) {
        others[host.name] = Failure(.step, host: host.name, "is not part of this run")
      }
      // Rebuild returning machines: their old pod subnet may belong to another node by now.
      let returning: [String] = hosts.filter { $0.membership?.phase == .returning }.map(\.name)
      let join = RunContext(.admit, in: .infrastructure, rebuilds: returning, failed: others)
      let found: ObservedCluster = try await run.stateReader.observer(for: join).observe()
      let skipped: [Failure] = hosts.filter { !$0.hasJoined }.compactMap { host in
        var failure: Failure? = found.observedState.skipped[host.name]
        failure?.host = host.name
        return failure
      }
      guard skipped.isEmpty else { throw Failures(skipped) }
      var plan: ClusterPlan = try Planner.plan(found.observedState, for: .admit)
      // Losing the image store is acceptable, because the member can pull its images again.
      let imageStores: [String] = found.observedState.hosts.compactMap { host in
        host.rebuild?.sharedImageStore.map { "\(host.host):\($0)" }
      }
      if let loss = plan.losses.first(where: { !imageStores.contains($0.name) }) {
        let host: String? = returning.first { loss.name.hasPrefix("\($0):") }
        throw Failure(.state, host: host, "joining would \(loss)", remedy: "reset the machine")
      }
      plan.skippedHosts.removeAll { others[$0] != nil }
      plan.skipped = plan.skippedHosts.compactMap { found.observedState.skipped[$0]?.description }
      if !plan.isEmpty { await run.events(.follows(plan)) }
      var applier: Applier = Applier(found, run.stateReader, timeout: limit)
      applier.recordsRollouts = false
      try await applier.run(plan.steps)
    }
  }
}

extension HostSpec {
  fileprivate var isOnlyWorker: Bool { roles == [.worker] }

  /// Whether the host is likely to answer, and to pass the health check after a change.
  func canBeUpdated(with nodes: [String: MemberNode]) -> Bool {
    hasJoined && nodes[name].map { !$0.isSilent } ?? !isOnlyWorker
  }
}
