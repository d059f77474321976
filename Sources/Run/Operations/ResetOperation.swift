// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import PKI
import Planner
import Spec
import Values

/// Removes the cluster's software and data from hosts, and removes the hosts from the cluster if it
/// keeps running.
package struct ResetOperation: Sendable {
  private let session: ClusterSession
  private let hosts: [String]
  private let losesKeys: Bool
  private let agrees: ApplyOperation.Consent

  /// An empty list of `hosts` means all hosts; `agrees` asks the user to confirm the removal.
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
    try await session.exclusively {
      // Skip unreachable members of open groups: the user cannot remove them by editing the spec.
      let members: [String] = hosts.isEmpty ? session.cluster.members.map(\.name) : []
      let lost: [String] = try await session.fleet.silent(among: members).sorted()
      guard !lost.isEmpty else { return try await remove() }
      let names: String = NameList.of(lost)
      await session.events(
        .note("warning: these members do not answer, and keep their files: \(names)")
      )
      var rest: ClusterSpec = session.cluster
      rest.hosts.removeAll { lost.contains($0.name) }
      let others: Self = Self(session.with(rest), hosts: [], losesKeys: losesKeys, agrees: agrees)
      guard let removed = try await others.remove() else { return nil }
      try session.state.forgetHosts(lost)
      return removed
    }
  }

  private func remove() async throws -> [String]? {
    try session.requireHosts(hosts)
    // Require the newest state. Outdated credentials cannot drain a node, and an outdated record
    // would mistake a new machine for the one it replaced.
    if !hosts.isEmpty { try await SharedState(session).requireNewest() }
    let leaving = hosts.isEmpty ? session.cluster.hosts.map(\.name) : hosts
    let found = try await session.stateReader.observer(for: .reset).observe(leaving: leaving)
    let plan = try Planner.plan(found.observedState, for: .reset)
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
    if !plan.isEmpty {
      guard try await agrees(plan) else { return nil }
      try await Applier(found, session.stateReader, timeout: HealthCheck.defaultTimeout).run(
        plan.steps
      )
    }
    let gone: [String] = found.observedState.departures.filter { !$0.isReplaced }.map(\.host.name)
    try forget(gone, reach: reach)
    return plan.leaving.map(\.host)
  }

  /// Records that hosts no longer hold etcd data, so that `up` may create the cluster again.
  private func forget(_ hosts: [String], reach: ResetScope) throws {
    guard session.state.exists else { return }
    // Hosts that left the spec with their data stay on record.
    let all =
      reach != .previousMembers && Set(session.cluster.hosts.map(\.name)).isSubset(of: hosts)
    let elsewhere: Bool = reach != .member
    let event: EtcdRecord.Event = .reset(hosts, all: all, elsewhere: elsewhere)
    try session.state.record(etcd: try session.state.etcd().after(event))
    try session.state.forgetHosts(hosts)
    if all || session.state.failedChecks?.host.map(hosts.contains) == true {
      session.state.record(failedChecks: nil)
    }
    guard all else { return }
    try session.state.update {
      $0.unfinishedRun = nil
      $0.reboot = nil
    }
    // A new cluster must not trust the CAs of a lost directory.
    guard try session.state.read().recovery != nil, !elsewhere else { return }
    try session.stateReader.store.removeBorrowedLeaves()
    try session.stateReader.store.distrustLostAuthorities()
    try session.state.update { $0.recovery = nil }
  }
}
