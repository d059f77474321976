// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Spec
import Values

/// Keeps counts of ready pods in the state directory until the pods are back, so that a repeated run
/// waits for them too.
struct ReplicaCheck {
  enum Phase {
    /// The hosts are about to be drained, so only the counts of other hosts are checked.
    ///
    /// Their own earlier counts are checked afterwards, because this change may be what repairs
    /// them.
    case before
    case after
  }

  private static let remedy: Remedy = """
    find the cause with `kubectl describe pod` or `kubectl get events`, repair it, and \
    \(.runAgain); a pod may need a node that you have cordoned
    """

  let healthCheck: HealthCheck
  let stateReader: StateReader

  /// Returns the recorded counts to wait for in this phase.
  ///
  /// Counts of other `held` hosts are skipped, because their pods may need those still cordoned
  /// nodes.
  static func due(_ all: [ReadyPodCounts], _ moment: Phase, _ hosts: [String], held: Set<String>)
    -> [ReadyPodCounts]
  {
    all.filter { counts in
      !counts.hosts.isEmpty && counts.matters(at: .now())
        && counts.hosts.contains(where: hosts.contains) == (moment == .after)
        && held.subtracting(hosts).isDisjoint(with: counts.hosts)
    }
  }

  /// Returns the `hosts` whose Node is cordoned or missing.
  ///
  /// A health baseline alone does not imply a cordon, because a server gets one long before its
  /// drain. The result exempts pods from waits, so it is empty if the `nodes` could not be read.
  static func closed(_ hosts: Set<String>, nodes: [String: NodeStatus]?) -> Set<String> {
    guard let nodes else { return [] }
    return hosts.filter { nodes[$0]?.isSchedulable != true }
  }

  /// Counts the ready replicas of the workloads that have pods on `hosts`.
  ///
  /// A failure returns nil during a repair, and on EKS, where the user may lack access. Otherwise
  /// it throws.
  static func count(on hosts: [String], isRepair: Bool, _ healthCheck: HealthCheck) async throws
    -> ReadyPodCounts?
  {
    guard isRepair || healthCheck.clients.eks != nil else {
      return try await ReadyPodCounts(on: hosts, healthCheck)
    }
    return try await unlessDown { try await ReadyPodCounts(on: hosts, healthCheck) }
  }

  func note(_ hosts: [String], isRepair: Bool) async throws {
    guard let new = try await Self.count(on: hosts, isRepair: isRepair, healthCheck) else { return }
    try await store(stored() + [new].filter { $0.matters(at: .now()) })
  }

  /// - Throws: `Failure` (`deadline`) with the pods that are not ready.
  func pass(_ moment: Phase, _ hosts: [String]) async throws {
    let held: Set<String> = try await held(besides: hosts)
    let workers: Set<String> = Set(healthCheck.clients.cluster.hosts(with: .worker).map(\.name))
    for counts in Self.due(try stored(), moment, hosts, held: held) {
      let nodesLeave: Bool = !workers.isSuperset(of: counts.hosts)
      // If the user has cordoned the node, do not wait for unschedulable pods now. Keep the counts,
      // so that these pods block the next drain instead.
      let isPostponed: Bool =
        moment == .after && !nodesLeave ? try await !closed(Set(counts.hosts)).isEmpty : false
      try await healthCheck.workloads.until("the pods are ready again", remedy: Self.remedy) {
        try await counts.compare(
          healthCheck.clients,
          nodesLeave: nodesLeave || isPostponed,
          tolerated: healthCheck.tolerated
        ).lags
      }
      if !isPostponed { try await store(stored().filter { $0 != counts }) }
    }
  }

  func store(_ all: [ReadyPodCounts]) async throws {
    guard try stateReader.state.read().replicas ?? [] != all else { return }
    try stateReader.state.update { $0.replicas = all.isEmpty ? nil : all }
    try await stateReader.state.share()
  }

  private func held(besides hosts: [String]) async throws -> Set<String> {
    let changing: Set<String> = try RegressionCheck(
      healthCheck: healthCheck,
      stateReader: stateReader
    ).held()
      .intersection(stored().flatMap(\.hosts)).subtracting(hosts)
    return try await closed(changing)
  }

  private func closed(_ hosts: Set<String>) async throws -> Set<String> {
    guard !hosts.isEmpty else { return [] }
    let nodes = try await unlessDown { try await healthCheck.nodes(of: hosts.sorted()) }
    return Self.closed(hosts, nodes: nodes)
  }

  private func stored() throws -> [ReadyPodCounts] { try stateReader.state.read().replicas ?? [] }
}
