// SPDX-License-Identifier: Apache-2.0

package import Catalog
import ClusterAPI
import Engine
package import Findings
import PKI
import Planner
import Spec
import Transport
package import Values
package import Verify

/// Reads the state of hosts and nodes.
package struct StatusOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the hosts in the order of the spec, and what is wrong.
  package func run() async throws -> (hosts: [HostStatus], findings: [Finding]) {
    let found = try await diagnose()
    return (found.hosts, found.findings)
  }

  /// Like `run`, but also returns the lost volumes, whose findings another finding may hide.
  func diagnose() async throws -> (hosts: [HostStatus], findings: [Finding], lost: [LostVolume]) {
    async let activity: Activity = session.activity()
    let found = try await read()
    let nodes: [String: NodeStatus] = found.nodes
    var evidence: Evidence = found.evidence
    evidence.activity = try await activity
    if evidence.activity != .outdated { evidence.unfinished = try session.unfinishedOperations() }
    if evidence.activity == .idle, evidence.api.value != nil {
      evidence.leftovers = await session.leftovers(withHosts: true)
    }
    if evidence.api.value != nil {
      do { evidence.maintenance = try await MaintenanceEvidence.read(in: session) } catch let
        failure as Failure
      {
        evidence.unchecked.append("the unattended service (\(failure.why ?? failure.what))")
      }
    }
    // A run that is in progress changes the plan.
    if evidence.activity == .idle { try await reader().addPlan(to: &evidence) }
    let findings = evidence.findings
    let safety: RecoveryReadiness? =
      evidence.outdatedKeys != nil ? nil : session.state.safety(of: session.cluster, evidence.hosts)
    var hosts = evidence.hosts.map { HostStatus($0, node: nodes[$0.name], findings, safety) }
    for index in hosts.indices where !evidence.unchecked.isEmpty {
      hosts[index].unchecked = evidence.unchecked.map { TerminalText.escape($0) }
    }
    return (hosts, findings, evidence.lostVolumes)
  }

  /// Reads only what `RecoveryReadiness` needs; nil if it does not apply, or cannot be read.
  package func safety() async -> RecoveryReadiness? {
    guard let members = try? await reader().members()
    else { return nil }
    return session.state.safety(of: session.cluster, members)
  }

  private func reader() throws -> EvidenceReader {
    try EvidenceReader(session.stateReader, limit: limit)
  }

  /// The time limit of one request: a fraction of `--timeout`, which is meant for whole stages.
  private var limit: Duration { session.minimumTimeout.limit(.seconds(180)) / 36 }

  /// Returns the findings that explain a failed run or check; none if they cannot be read.
  package func findings(explaining error: String, steps: [Failure] = [], ofUp: Bool = false) async
    -> [Finding]
  {
    guard var evidence = try? await read().evidence else { return [] }
    for (index, host) in evidence.hosts.enumerated() {
      evidence.hosts[index].failedSteps = steps.filter { $0.host == host.name }.compactMap(\.why)
    }
    // If `up` has applied all its changes, running it again would not repair any host.
    if ofUp, (try? session.state.read())?.unfinishedRun == nil {
      evidence.unrepaired = Set(evidence.hosts.map(\.name) + [nil])
    }
    // Only an unfinished restore affects the remedies. Other operations are just unfinished because
    // of this error.
    evidence.unfinished = ((try? session.unfinishedOperations()) ?? []).filter(\.isRestore)
    try? await reader().addPlan(to: &evidence)
    return evidence.findings.explaining(error)
  }

  private func read() async throws -> (evidence: Evidence, nodes: [String: NodeStatus]) {
    var found = try await reader().read(withProbes: true)
    if let record = try? session.state.read(), let hosts = record.unfinishedRun?.failedHosts {
      // The list is empty if a wait for all nodes failed, so assume all changed workers.
      found.evidence.unrepaired = hosts.isEmpty ? Set(record.changedWorkers + [nil]) : Set(hosts)
    }
    if session.state.hasJustFailedChecks {
      found.evidence.unrepaired = Set(found.evidence.hosts.map(\.name) + [nil])
    }
    found.evidence.missingState = missingState(found.evidence.hosts)
    if found.nodes.isEmpty {
      found.evidence.outdatedKeys = try await outdatedKeys(found.evidence.hosts)
    }
    found.evidence.expiries =
      try await certificates().expiries(
        renewal: "run `kubewright certs renew --due`, or `kubewright up`"
      )
      + [CertificateStatus](ofHybridNodes: session.cluster).expiries(
        renewal: "save new certificates there, and run `kubewright up`"
      )
    return found
  }

  /// Returns the cluster's certificates; none on EKS, or if `up` has not created any yet.
  package func certificates() async throws -> [CertificateStatus] {
    guard session.state.hasAuthorities, session.cluster.manages(.keys) else { return [] }
    do { return try await CertificatesOperation(session).run() } catch is Failure { return [] }
  }

  /// Returns the oldest release on the nodes, or else the spec's release; nil if there is no
  /// cluster.
  package func release(_ hosts: [HostStatus]) async -> ReleaseStatus? {
    let cluster = session.cluster
    let version =
      hosts.compactMap(\.node).compactMap { KubernetesVersion.reported($0.kubeletVersion) }.min()
      ?? cluster.kubernetes.version
    guard version != .unspecified, hosts.contains(where: \.runsKubernetes) else { return nil }
    let newest = await session.stateReader.announcedPatch(
      after: version,
      within: session.minimumTimeout.limit(.seconds(3))
    )
    return ReleaseStatus(version, newestPatch: newest)
  }

  /// Returns an error if the servers no longer trust the CA of this state directory.
  ///
  /// With a directory from before a rotation or a recovery, all servers would just look broken.
  private func outdatedKeys(_ hosts: [HostEvidence]) async throws -> Failure? {
    guard session.state.hasAuthorities,
      let keys = try? await session.stateReader.store.load(cluster: session.cluster).bundle
    else { return nil }
    let servers: [HostEvidence] = hosts.filter {
      $0.spec.roles.contains(.controlPlane) && $0.runsKubernetes
    }
    let files: [String: String] = try await session.fleet.each(of: servers.map(\.name)) {
      try await $0.output(of: TrustedAuthority.script)
    }.compactMapValues { try? $0.get() }
    return TrustedAuthority.fault(ofFiles: files, wanted: keys)
  }

  /// Explains why the nodes are unknown, if this machine has no state for the cluster.
  private func missingState(_ hosts: [HostEvidence]) -> Failure? {
    let state: StateDirectory = session.state
    guard !(session.cluster.manages(.keys) ? state.hasAuthorities : state.exists) else {
      return nil
    }
    let path = session.state.path
    let up = "run `kubewright up`"
    guard hosts.contains(where: \.runsKubernetes) else {
      return hosts.allSatisfy { $0.fault == nil }
        ? Failure(.state, "no cluster yet", remedy: up) : nil
    }
    guard session.cluster.manages(.keys) else {
      return Failure(.state, "\(path) does not exist, so the nodes are unknown", remedy: up)
    }
    return Failure(
      .state,
      "the keys are not in \(path), so the nodes are unknown",
      remedy: state.waysToGetKeys
    )
  }

  /// The containers of every worker, in the order of the spec.
  package func containers() async throws -> [NodeContainer] {
    let clients = try await session.stateReader.recordedControlPlane().clients
    let workers = session.cluster.namedAsNodes(try session.state.facts()).hosts(with: .worker)
    return try await clients.withAnyAPI { api in
      var containers: [NodeContainer] = []
      for host in workers { containers += try await NodeContainers.of(host.name, api) }
      return containers
    }
  }
}
