// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Engine
import Facts
import PKI
import Planner
import Spec
import Values

/// Rolls out each phase of a credential rotation to the hosts.
struct RotationSteps: Sendable {
  let session: ClusterSession
  let timeout: Duration
  private let approval: Approval
  private let allowsLosses: Bool
  /// The hosts that the user has agreed to skip, and the members that the last plan has skipped.
  var absent: Set<String> = []
  /// The hosts outside the spec whose nodes do not block the rotation.
  var revoked: [String] = []
  /// The clients of the API before the rotation has restarted anything.
  var watches: WatchBaseline = .unknown

  var store: any CredentialStore { session.stateReader.store }

  /// `timeout` is the time limit for each health check, and `agrees` asks about a plan that goes beyond
  /// `agreement`.
  init(
    _ session: ClusterSession,
    timeout: Duration,
    agreement: ApprovedChanges = .procedure,
    allowsLosses: Bool = true,
    agrees: @escaping ApplyOperation.Consent
  ) {
    self.session = session
    self.timeout = timeout
    self.allowsLosses = allowsLosses
    approval = Approval(of: agreement, allowsLosses: allowsLosses, agrees: agrees)
  }

  /// Makes the members among `skipped` the absent members, so that one that returns counts again.
  mutating func skipMembers(among skipped: Set<String>) {
    let members: Set<String> = Set(session.cluster.members.map(\.name))
    absent = absent.subtracting(members).union(members.intersection(skipped))
  }

  static func commandNotice(_ cluster: ClusterSpec) -> String? {
    cluster.upgrade.between.command.map {
      "Between restarts, this machine runs `\(TerminalText.escape($0))`."
    }
  }

  /// Checks that all servers answer.
  func requireServers() async throws {
    let cluster: ClusterSpec = try withPreviousServers()
    let servers = cluster.hosts.filter { $0.roles != [.worker] }.map(\.name)
    let answers = try await session.stateReader.probe.each(servers)
    try requireNo(Outage(cluster, answers.failures().filter(\.value.isSilence)))
  }

  /// Returns the hosts outside the spec that an earlier run has left in the cluster.
  func strayHosts() async throws -> [Failure] {
    try await session.comparison(without: absent, timeout: timeout).recordedHosts()
  }

  /// Returns the spec with the control plane role added to the hosts that still have it on record.
  ///
  /// A host that lost the role while it was down still runs its API server when it returns.
  private func withPreviousServers() throws -> ClusterSpec {
    let known: [KnownHost] = try session.state.knownHosts()
    let names: [String] = known.filter { $0.roles.contains(.controlPlane) }.map(\.name)
    var cluster: ClusterSpec = session.cluster
    for index in cluster.hosts.indices where names.contains(cluster.hosts[index].name) {
      cluster.hosts[index].roles.insert(.controlPlane)
    }
    return cluster
  }

  static func requireOwnKeys(of cluster: ClusterSpec) throws {
    guard cluster.manages(.keys) else {
      throw Failure(
        .invalidInput,
        "Kubewright cannot replace the keys of \(cluster.name)",
        why: "Amazon EKS manages them",
        remedy: "see the EKS documentation"
      )
    }
  }

  func revokedNodes() async throws -> RevokedNodes {
    RevokedNodes(revoked, try await clients(), events: session.events)
  }

  func withdrawPreviousAuthorities() async throws {
    try await clients().withdrawPreviousAuthorities()
  }

  /// Takes an etcd snapshot, so that a later restore brings back no retired key or old token.
  ///
  /// A failure is only a warning. Older snapshots still work, and an error might make the user
  /// repeat the rotation.
  func saveEtcd() async throws {
    await session.events(.phase("save etcd"))
    do { try await EtcdOperation(session).save() } catch let all as Failures {
      for failure in all.failures where !absent.contains(failure.host ?? "") {
        await session.events(.note("warning: the keys are replaced, but: \(failure)"))
      }
    }
  }

  private func requireNo(_ outage: Outage) throws {
    guard !absent.isSuperset(of: outage.hosts) else { return }
    throw outage.refusal(
      to: "replace keys",
      because:
        "a server that returns with the old keys would reject what the others sign or encrypt, "
        + "even if the spec has taken its role away"
    )
  }

  private var reached: [HostSpec] { session.cluster.hosts.filter { !absent.contains($0.name) } }

  private func clients() async throws -> ClusterClients {
    try await session.stateReader.recordedControlPlane().clients.without(absent)
  }

  /// Checks that new keys would reach all API servers.
  func requireOwnServers() async throws {
    let clients = try await clients()
    let own = Set(reached.flatMap(\.nodeIPs.all))
    // A server that has just stopped stays in the list until its lease ends.
    let limit = min(timeout, .seconds(45))
    let poll = Poll(until: "all API servers are in the spec", timeout: limit, session.events)
    while true {
      let servers = try await clients.withAnyAPI { try await $0.serverAddresses() }
      guard let other = servers.first(where: { !own.contains($0) }) else { return }
      guard try await poll.again("\(other) is not") else {
        throw Failure(
          .state,
          "the API server on \(other) would keep the old keys, because its host is not in the spec"
            + (absent.isEmpty ? "" : ", or does not answer"),
          why: "clients still use it, and it would reject what the others sign or encrypt",
          remedy: "run `systemctl stop kube-apiserver; systemctl disable kube-apiserver` there, "
            + "then the same command again"
        )
      }
    }
  }

  /// Checks that the API endpoint does not depend on static pods whose kubeconfigs become invalid.
  func requireLastingEndpoint() async throws {
    try await EndpointStaticPodCheck.requireNone(
      clients(),
      tolerated: session.stateReader.tolerated,
      absentNodes: Set(revoked)
    )
  }

  /// Checks that new certificates would reach all nodes that work.
  func requireOwnNodes() async throws {
    let clients = try await clients()
    let own = Set(session.cluster.hosts.map(\.name))
    try await requireLastingEndpoint()
    try await requireDown(clients)
    let others = try await clients.withAnyAPI { try await $0.nodes() }
      .filter { $0.ready && !own.contains($0.name) }.map { TerminalText.escape($0.name) }
    guard let first = others.first else { return }
    throw Failure(
      .state,
      "these nodes would lose API access with the old CA: \(others.joined(separator: ", "))",
      why: "their hosts are not in the spec, so they get no new certificates",
      remedy: Remedy(
        """
        put each into the spec, or remove it: run \(.resetDepartedHost(first)), or \
        stop its kubelet and run `kubectl delete node \(first)`, which strands its local volumes
        """
      )
    )
  }

  /// Waits until the Nodes of unreachable hosts are not Ready, which can take about a minute.
  private func requireDown(_ clients: ClusterClients) async throws {
    let poll = Poll(until: "the absent nodes are not Ready", timeout: timeout, session.events)
    let listed: [String] = absent.filter { !session.cluster.kind(of: $0).isDisposable }
    while !listed.isEmpty, let node = try await clients.nodes(listed).first(where: \.ready) {
      if try await poll.again("\(node.name) is Ready") { continue }
      throw Failure(
        .state,
        host: node.name,
        "its node works, but would lose API access, because the host does not answer over SSH",
        remedy: Remedy("fix SSH access, or shut the host down; then \(.runAgain)")
      )
    }
  }

  /// Changes the keys or CAs in the state directory.
  ///
  /// Other operators get them before any host does. If this run is interrupted, another operator
  /// may have to finish it.
  func change(_ what: String, _ body: () throws -> Void) async throws {
    await session.events(.note(what))
    try body()
    try await SharedState(session).push()
  }

  func countWatches() async throws -> WatchBaseline {
    try await ClientHealth(clients(), session.stateReader, timeout: timeout).countAll()
  }

  /// Restarts all pods, because they keep using the CA and tokens that they read at startup.
  /// - Throws: the errors of `WorkloadRestart`.
  func restartWorkloads(
    so purpose: WorkloadRestart.Purpose,
    isRepair: Bool = false,
    without skipped: Set<String> = []
  )
    async throws
  {
    var members: FailingMembers = FailingMembers(session.stateReader)
    var steps: Self = self
    while true {
      do { return try await steps.restart(so: purpose, isRepair: isRepair, without: skipped) } catch
      {
        guard try await members.skip(after: error, besides: steps.absent) else { throw error }
        steps.absent.formUnion(members.failures.keys)
      }
    }
  }

  private func restart(
    so purpose: WorkloadRestart.Purpose,
    isRepair: Bool,
    without skipped: Set<String>
  ) async throws {
    let clients = try await clients()
    // Until kube-proxy and ingress controllers have reconnected, they would keep sending requests to
    // the replaced pods. During a repair, they may reconnect only after the restart.
    if !isRepair {
      let limit: Duration = min(timeout, purpose.longestPause)
      try await ClientHealth(clients, session.stateReader, timeout: limit).awaitAll(since: watches)
    }
    var restart = WorkloadRestart(
      clients,
      session.stateReader,
      so: purpose,
      timeout: timeout,
      isRepair: isRepair
    )
    // A dead host may have left the spec, and still have its node.
    let changed: Set<String> = Set(reached.filter { !$0.kind.isDisposable }.map(\.name))
      .subtracting(skipped)
    let down: [NodeStatus] = try await clients.withAnyAPI { try await $0.nodes() }
      .filter { !$0.ready && !changed.contains($0.name) }
    restart.absentNodes = absent.union(revoked + down.map(\.name))
    restart.isUrgent = try session.state.read().revocation != nil
    restart.tolerated.formUnion(try await revokedNodes().workloadsThatMayReturn())
    try await restart.run()
  }

  /// Rolls out the credentials to the hosts, without comparing manifests or charts.
  /// - Throws: `Failure` or `Failures`, also if a host was left out that must not be.
  func rollOut(_ kind: RotationStep.RollOut, for intent: Intent = .up) async throws
    -> ApplyOperation.Outcome
  {
    let outcome: ApplyOperation.Outcome = try await ApplyOperation(
      session,
      for: intent,
      in: .infrastructure,
      timeout: timeout,
      verifies: kind == .renewal,
      approval: kind == .afterAsking
        ? Approval(allowsLosses: allowsLosses, agrees: approval.agrees) : approval
    ).run()
    let (plan, left): (ClusterPlan, RunLeftovers) =
      switch outcome {
      case .unchanged(let plan, _, let left), .applied(let plan, _, let left): (plan, left)
      case .declined: throw Approval.declined
      }
    guard kind != .renewal else { return outcome }
    try requireNo(Outage(try withPreviousServers(), left.failures))
    guard !left.hasObjects else {
      throw Failure(
        .step,
        "the API server rejects changes to add-ons, which may need the new credentials",
        why: plan.skippedObjects.joined(separator: "\n"),
        remedy: Applier.continueRemedy
      )
    }
    let missed: [String] = plan.skippedHosts.filter { !session.cluster.kind(of: $0).isDisposable }
    guard kind != .toAllWorkers || absent.isSuperset(of: missed) else {
      throw Failure(
        .step,
        "some workers do not have the new CA yet, and would lose API access with the next step",
        why: plan.skipped.joined(separator: "\n"),
        remedy: "repair them or remove them from the spec, then run the same command again"
      )
    }
    // A lockout must not wait for members.
    if kind == .toAllWorkers, try session.state.read().revocation == nil {
      try await requireMostMembers(without: left.members.keys.sorted())
    }
    return outcome
  }

  /// Checks that a new CA has reached most of the members that work.
  ///
  /// If it has not, the fault is probably this machine's access, and not theirs.
  private func requireMostMembers(without skipped: [String]) async throws {
    let reached: Int = session.cluster.members.count - skipped.count
    let poll: Poll = Poll(until: "the absent nodes are not Ready", timeout: timeout, session.events)
    while skipped.count > max(1, reached) {
      let working: [String] = try await clients().nodes(skipped).filter(\.ready).map(\.name)
      guard working.count > max(1, reached) else { return }
      if try await poll.again("\(NameList.of(working)) are Ready") { continue }
      throw Failure(
        .step,
        "most members work, but do not have the new CA: \(NameList.of(working))",
        why: "they would lose API access with the next step",
        remedy: Remedy("fix SSH access to them, or replace them; then \(.runAgain)")
      )
    }
  }
}
