// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import Findings
import PKI
import Planner
import Spec
import Values

/// Removes the cluster's software and data from hosts, and removes the hosts from the cluster if it
/// keeps running.
package struct ResetOperation: Sendable {
  private var session: ClusterSession
  private let hosts: [String]
  private let losesKeys: Bool
  private let agrees: ApplyOperation.Consent

  /// An empty list of `hosts` means all hosts; `agrees` asks the user to confirm the removal, and also
  /// gets an empty plan.
  ///
  /// With `losesKeys`, the caller deletes the state directory afterwards.
  package init(
    _ session: ClusterSession,
    hosts: [String],
    losesKeys: Bool = false,
    agrees: @escaping ApplyOperation.Consent
  ) {
    self.session = session
    self.hosts = hosts
    self.losesKeys = losesKeys
    self.agrees = agrees
  }

  /// Returns the hosts from which something was removed; nil if the user declined.
  package func run() async throws -> [String]? {
    let result = try await session.perform(
      .reset,
      timeout: HealthCheck.defaultTimeout,
      planning: { current in
        var operation: Self = self
        operation.session = current
        return try await operation.plan()
      },
      agrees: agrees
    )
    return result?.plan.leaving.map(\.host)
  }

  private mutating func plan() async throws -> Procedure<ClusterPlan> {
    try session.requireHosts(hosts)
    let (found, skipped): (ObservedCluster, [String: Failure]) = try await observe()
    let lost: [String] = skipped.keys.sorted()
    await warn(ofSkipped: Array(skipped.values))
    if !lost.isEmpty { session = session.with(session.cluster.without(lost)) }
    let leaving: [String] = hosts.isEmpty ? session.cluster.hosts.map(\.name) : hosts
    let reader: StateReader = session.stateReader
    let plan: ClusterPlan = try Planner.plan(found.observedState, for: .reset)
    let reach: ResetScope = try session.state.reach(of: found.observedState)
    if losesKeys, plan.isEmpty || reach != .member, found.observedState.etcdRecord.mayStillRun {
      throw Failure(
        .state,
        "none of these hosts has the data of \(session.cluster.name), so its keys stay in "
          + session.state.path,
        why: "the cluster may run on other hosts",
        remedy: "if those hosts are gone, run `kubewright reset`, and delete the directory yourself"
      )
    }
    for warning in try missed(by: leaving + lost, found.observedState) {
      await session.events(.note("warning: \(warning)"))
    }
    let applier: Applier = Applier(found, reader, timeout: HealthCheck.defaultTimeout)
    let gone: [String] = found.observedState.departures.filter { !$0.isReplaced }.map(\.host.name)
    // One step, because wiped servers may be unable to confirm the lock for another.
    let removal: ProcedureStep = ProcedureStep("remove the hosts", .wipesHosts) { [self] in
      if !plan.isEmpty {
        try session.createState()
        do { try await applier.run(plan.steps) } catch let all as Failures
          where hosts.isEmpty
          && all.failures.allSatisfy({ session.cluster.kind(of: $0.host).isDisposable })
        {
          // All other hosts are wiped, because a full reset is a single step.
          await warn(ofSkipped: all.failures)
        }
      }
      try forget(gone, and: lost, reach: reach)
      let nodes: [String] = plan.steps.compactMap {
        if case .deleteNode(let node, _) = $0.action { node } else { nil }
      }
      let kept: [Failure] = await Deletion.unfinished(ofNodes: nodes, found.clients)
      guard kept.isEmpty else { throw Failures(kept) }
    }
    return Procedure(plan: plan, steps: [removal])
  }

  /// Reads the hosts, and returns the members that a full reset skips.
  private func observe() async throws -> (ObservedCluster, [String: Failure]) {
    guard hosts.isEmpty else {
      return (try await session.stateReader.observer(for: .reset).observe(leaving: hosts), [:])
    }
    return try await session.cluster.skippingMembers { failed in
      let rest: ClusterSession =
        failed.isEmpty ? session : session.with(session.cluster.without(failed.keys))
      let observer: Observer = rest.stateReader.observer(for: .reset)
      return (try await observer.observe(leaving: rest.cluster.hosts.map(\.name)), failed)
    }
  }

  private func warn(ofSkipped members: [Failure]) async {
    guard !members.isEmpty else { return }
    let names: String = NameList.of(members.compactMap(\.host).sorted())
    let causes: [String] = members.map { "\n  \($0.host ?? ""): \($0.what)" }.sorted()
    await session.events(
      .note("warning: these members are skipped, and keep their files: \(names)" + causes.joined())
    )
  }

  /// Returns warnings about the nodes that stay, if the cluster ends or its servers are lost.
  private func missed(by named: [String], _ observedState: ObservedState) throws -> [String] {
    let isBlind: Bool = if case .unconfirmed = session.freshness { true } else { false }
    guard session.cluster.manages(.allNodes), hosts.isEmpty || isBlind else { return [] }
    let record: StateRecord = try session.state.read()
    let listed: [String]? = observedState.moves?.nodes?.map { TerminalText.escape($0.name) }
    let nodes: [String] = listed ?? record.otherNodes.map { TerminalText.escape($0.name) }
    let others: [String] = Set(nodes + record.hosts.map(\.name)).subtracting(named).sorted()
    var warnings: [String] = []
    if !others.isEmpty {
      warnings.append(
        "this reset misses \(others.joined(separator: ", ")), where services, pods and keys stay; to "
          + "include a host, use a spec that has it"
      )
    }
    // Only the shared state on a server, or the API, proves that the list of members is complete.
    let isShared: Bool = try session.state.shared() != nil
    let isConfirmed: Bool =
      isShared
      ? !isBlind && observedState.facts.values.contains { $0.sharedState ?? 0 > 0 }
      : session.state.hasAuthorities
    if listed == nil, !isConfirmed, !session.cluster.openGroups.isEmpty {
      let groups: String = NameList.of(session.cluster.openGroups.map(\.name))
      warnings.append(
        "this reset may miss members of \(groups), because "
          + (isShared
            ? "the list of members is \(HostSnapshot.age(session.state.sharedAge)) old"
            : "\(session.state.path) has no list of members")
      )
    }
    return warnings
  }

  /// Records that hosts no longer hold etcd data, so that `up` may create the cluster again.
  func forget(_ hosts: [String], and lost: [String], reach: ResetScope) throws {
    guard session.state.exists else { return }
    let unfinished: [UnfinishedOperation] = try session.unfinishedOperations()
    // Hosts that left the spec with their data stay on record.
    let all =
      reach != .previousMembers && Set(session.cluster.hosts.map(\.name)).isSubset(of: hosts)
    let elsewhere: Bool = reach != .member
    let event: EtcdRecord.Event = .reset(hosts, all: all, elsewhere: elsewhere)
    try session.state.record(etcd: try session.state.etcd().after(event))
    try session.state.forgetHosts(hosts, withoutKeys: true)
    try session.state.forgetHosts(lost)
    if all || session.state.failedChecks?.host.map(hosts.contains) == true {
      session.state.record(failedChecks: nil)
    }
    guard all else { return }
    try session.state.update { $0.forgetLeftovers() }
    if !elsewhere {
      try StateOrigin(session.state).mark()
      session.state.forgetBackup()
    }
    for work in unfinished { try end(work, mayRunElsewhere: elsewhere) }
  }

  /// Ends unfinished work with its cluster, so that the next cluster does not inherit it.
  private func end(_ work: UnfinishedOperation, mayRunElsewhere: Bool) throws {
    switch work {
    case .up: try session.state.update { $0.unfinishedRun = nil }
    case .reboot: try session.state.update { $0.reboot = nil }
    case .patch, .haltedPatch: try session.state.update { $0.patching = nil }
    case .takeover where mayRunElsewhere, .recovery where mayRunElsewhere: break
    case .takeover: try session.state.update { $0.forgetAdoptedKubelets(except: []) }
    case .recovery:
      // A new cluster must not trust the CAs of a lost directory.
      try session.stateReader.store.removeBorrowedLeaves()
      try session.stateReader.store.distrustLostAuthorities()
      try session.state.update { $0.recovery = nil }
    // These end with the records of etcd and of the hosts.
    case .restore, .stop: break
    // The next cluster gets the same keys, so their replacement is still due, unless only the hosts
    // had the old key.
    case .rotation: try session.state.update { $0.setEndingRotations { _ in [] } }
    case .revocation: break
    }
  }
}
