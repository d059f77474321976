// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
package import Planner
import Spec
package import Values

/// Finds unready workloads and stray hosts after a run, and records them until they are resolved.
///
/// Nothing is compared on Amazon EKS, where the control plane and most nodes are not in the spec.
package struct FinalComparison: Sendable {
  private let clients: ClusterClients
  /// Clients that do not wait for the API before a run, which may be its repair.
  private let clientsBeforeRun: ClusterClients
  private let stateReader: StateReader
  private let timeout: Duration

  package init(_ clients: ClusterClients, _ stateReader: StateReader, timeout: Duration = .zero) {
    self.clients = timeout > .zero ? clients.patient : clients
    clientsBeforeRun = clients
    self.stateReader = stateReader
    self.timeout = timeout
  }

  private var state: StateDirectory { stateReader.state }
  private var applies: Bool { clients.cluster.manages(.allNodes) }

  /// Counts the ready pods before a run, except on `silent` hosts; nil if the API does not answer.
  package func readyPods(without silent: some Sequence<String>) async throws -> ReadyPodCounts? {
    guard applies,
      let all = try await unlessDown({ try await clientsBeforeRun.replicas(in: nil) })
    else { return nil }
    let nodes: Set<String> = Set(silent)
    let pods: [NodePod] = all.filter { !nodes.contains($0.node) }
    return ReadyPodCounts(of: pods, among: pods)
  }

  /// Waits until the pods that were ready `before` are ready again; returns the workloads whose
  /// pods are not.
  ///
  /// The run waits separately for the workloads that `plans` change.
  package func regressions(since before: ReadyPodCounts?, after plans: [ClusterPlan] = [])
    async throws
    -> [Failure]
  {
    guard let before else { return [] }
    let changed: [String] = plans.flatMap(\.stages).flatMap(\.objects).workloads
    let ignored: Set<String> = stateReader.tolerated.union(
      changed.compactMap(WorkloadIdentity.init).map(\.name)
    )
    var last: (lags: [PendingCondition], rest: ReadyPodCounts)?
    // The first pass ignores unschedulable pods. The second gives them at most 20 s, because
    // waiting longer does not help.
    for (limit, needsNodes) in [(timeout, false), (min(timeout, .seconds(20)), true)] {
      let loop = WorkloadWait(timeout: limit, events: stateReader.events)
      let stall: WorkloadWait.Stall? = try await loop.stall(
        until: "previously ready workloads are ready"
      ) {
        last = try await before.compare(clients, nodesLeave: !needsNodes, tolerated: ignored)
        return WorkloadWait.PollResult(lags: last?.lags ?? [])
      }
      if let stall, stall.lags.isEmpty { throw stall.failure }
    }
    guard let last, !last.lags.isEmpty else { return [] }
    try state.update { $0.replicas = ($0.replicas ?? []) + [last.rest] }
    return Self.failures(last.lags)
  }

  /// Returns how nodes, API servers and etcd members differ from the spec, ignoring skipped hosts.
  package func hosts(after observedState: ObservedState) async throws -> [Failure] {
    guard applies else { return [] }
    var found: [Failure] = []
    var strays: [String] = []
    let known: [Failure] = observedState.leaving?.remaining ?? []
    // The endpoints of the `kubernetes` Service lag some seconds behind an API server's start or
    // stop.
    let loop = WorkloadWait(timeout: min(timeout, .seconds(60)), events: stateReader.events)
    let stall: WorkloadWait.Stall? = try await loop.stall(until: "the cluster matches the spec") {
      let (nodes, servers) = try await members()
      found = self.strays(try state.previousHosts(of: observedState.cluster), nodes, servers)
      strays = found.compactMap(\.host)
      found += try await gaps(observedState, nodes, servers)
      let new: [Failure] = found.filter { failure in !known.contains { $0.host == failure.host } }
      return WorkloadWait.PollResult(
        lags: new.map { PendingCondition(name: "", text: "\($0.host ?? ""): \($0.what)") }
      )
    }
    if let stall, stall.lags.isEmpty { throw stall.failure }
    if try state.read().strays ?? [] != strays {
      try state.update { $0.strays = strays.isEmpty ? nil : strays }
    }
    return found.map { failure in known.first { $0.host == failure.host } ?? failure }
  }

  /// Returns the stray hosts that an earlier run recorded, and that are still in the cluster.
  package func recordedHosts() async throws -> [Failure] {
    guard let recorded = try state.read().strays else { return [] }
    let (nodes, servers) = try await members()
    return strays(try state.previousHosts(of: stateReader.cluster), nodes, servers).filter {
      $0.host.map(recorded.contains) == true
    }
  }

  /// Returns the recorded workloads that are still not ready.
  ///
  /// With `settles`, recovered workloads are removed from the record, and pending rollouts are not
  /// checked.
  package func recordedWorkloads(settles: Bool = false) async throws -> [Failure] {
    let record: StateRecord = try state.read()
    var lags: [PendingCondition] = []
    var open: [ReadyPodCounts] = []
    for counts in record.replicas ?? [] where applies {
      let (found, rest) = try await counts.compare(clients, tolerated: stateReader.tolerated)
      lags += found
      if !found.isEmpty { open.append(rest) }
    }
    guard !settles else {
      if applies, open != record.replicas ?? [] {
        try state.update { $0.replicas = open.isEmpty ? nil : open }
      }
      return Self.failures(lags)
    }
    let rollouts: [Failure] = try await (record.pendingRollouts ?? []).compactMap(
      WorkloadIdentity.init
    ).concurrentMap(limit: 16) { pending -> Failure? in
      let live: Workload? = try await clients.withAnyAPI {
        try await $0.workload(pending.kind, named: pending.own, in: pending.namespace)
      }
      guard let live, let missing = live.missing else { return nil }
      return Failure(
        .step,
        "\(live.title) has not rolled out since `up` changed it",
        why: missing,
        remedy: "run `kubewright up`, which waits for it and names the cause"
      )
    }.compactMap(\.self)
    return Self.failures(lags) + rollouts
  }

  private func members() async throws -> (nodes: [String], servers: [IPAddress]) {
    try await clients.withAnyAPI {
      (try await $0.nodes().map(\.name), try await $0.serverAddresses())
    }
  }

  private func gaps(_ observedState: ObservedState, _ nodes: [String], _ servers: [IPAddress])
    async throws
    -> [Failure]
  {
    func failure(_ host: String, _ what: String) -> Failure {
      Failure(.step, host: host, what, remedy: "see `kubewright status`")
    }
    var found: [Failure] = observedState.workers.filter {
      !nodes.contains($0) && !observedState.cluster.kind(of: $0).isDisposable
    }.map { failure($0, "has no node") }
    let unlisted: [HostSpec] = observedState.working.hosts(with: .controlPlane).filter {
      !$0.nodeIPs.all.contains(where: servers.contains)
    }
    // If no API server is listed at all, the user may manage these endpoints, so report nothing.
    if unlisted.count < observedState.apiServers.count {
      found += unlisted.map { failure($0.name, "its API server is not in the service kubernetes") }
    }
    guard observedState.outage.isEmpty else { return found }
    let wanted: [HostSpec] = observedState.cluster.hosts(with: .etcd)
    let members: [EtcdAPI.Member] = try await clients.withAnyEtcd(of: wanted.map(\.name)) {
      try await $0.members()
    }
    let voting: [String] = members.filter { !$0.isLearner }.flatMap(\.peerURLs)
    found += wanted.filter { !voting.contains(Etcd.peerURL(of: $0)) }.map {
      failure($0.name, "is not a voting etcd member")
    }
    return found
      + members.filter { member in
        !wanted.contains { member.peerURLs.contains(Etcd.peerURL(of: $0)) }
      }
      .map { failure(TerminalText.escape($0.name), "is an etcd member, but not in the spec") }
  }

  /// Returns an error for each removed host that is still in the cluster, and each unknown API
  /// server.
  ///
  /// Nodes that were never in a spec are allowed. Unknown API servers are not, because they have
  /// the cluster's keys.
  private func strays(_ previous: [KnownHost], _ nodes: [String], _ servers: [IPAddress])
    -> [Failure]
  {
    let own: [IPAddress] = stateReader.cluster.hosts.flatMap(\.nodeIPs.all)
    // If none of our API servers is listed, the user may manage these endpoints, so ignore them.
    let others: [IPAddress] =
      servers.contains(where: own.contains) ? servers.filter { !own.contains($0) } : []
    let known: [Failure] = previous.compactMap { host in
      if others.contains(host.nodeIP) {
        return host.remains("its API server still runs, with the cluster's keys")
      }
      return nodes.contains(host.name) ? host.remains("it still has a node") : nil
    }
    return known
      + others.filter { !previous.map(\.nodeIP).contains($0) }.map {
        Failure(
          .state,
          host: "\($0)",
          "is not in the spec, but runs an API server of the cluster",
          remedy: "put it into the spec, or run `systemctl disable --now kube-apiserver` there"
        )
      }
  }

  private static func failures(_ lags: [PendingCondition]) -> [Failure] {
    Dictionary(grouping: lags, by: \.name).sorted { $0.key < $1.key }.map { name, own in
      Failure(
        .step,
        "\(name) has fewer ready pods than before a run",
        why: NameList.of(own.map(\.text).distinct),
        remedy:
          "find the cause with `kubectl describe pod`; a pod may need a node that is cordoned or gone\n  "
          + "to accept this, run `kubewright up \(own.options)`"
      )
    }
  }
}
