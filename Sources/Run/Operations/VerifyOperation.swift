// SPDX-License-Identifier: Apache-2.0

import Engine
import Facts
import Findings
import PKI
import Spec
import Transport
import Values
package import Verify

/// Checks that the running cluster works.
package struct VerifyOperation: Sendable {
  private let session: ClusterSession
  private let timeout: Duration

  /// `timeout` is the total time to wait for services that are still starting; nil for the
  /// default, which the session may raise.
  package init(_ session: ClusterSession, timeout: Duration? = nil) {
    self.session = session
    self.timeout = timeout ?? session.minimumTimeout.limit(Verifier.defaultTimeout)
  }

  /// Compares the running components and the files of all hosts with the CIS benchmark.
  package func cisChecks() async throws -> [CISCheck] {
    await session.events(.phase("read the settings of the hosts"))
    let gone: Set<String> = try await skipGoneMembers(besides: [])
    return try await CISCheck.all(of: session.cluster.without(gone), session.fleet)
  }

  /// Checks the cluster that the state directory describes.
  /// - Throws: `Failure` (`state`) if there is none.
  package func run() async throws -> [Check] {
    guard session.state.exists else {
      throw Failure(
        .state,
        "\(session.state.path) does not exist, so there is no cluster to verify",
        remedy: session.cluster.manages(.keys) ? MissingKeys.remedy : "run `kubewright up`"
      )
    }
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    await session.events(.phase("verify"))
    return try await run(clients)
  }

  /// Checks the cluster without the nodes of the hosts in `skipped`, and of members that are gone.
  func run(
    _ clients: ClusterClients,
    without skipped: Set<String> = []
  ) async throws -> [Check] {
    var absent: Set<String> = try await skipGoneMembers(besides: skipped)
    while true {
      let checks: [Check] = try await check(clients, without: absent)
      if checks.allSatisfy(\.passed) { return checks }
      let now: Set<String> = try await skipGoneMembers(besides: absent)
      if now == absent { return checks }
      absent = now
    }
  }

  /// Returns `skipped` with the members that are gone.
  private func skipGoneMembers(besides skipped: Set<String>) async throws -> Set<String> {
    let open: [String] = session.cluster.without(skipped).members.map(\.name)
    let gone: [String] = try await session.stateReader.goneMembers(among: open).keys.sorted()
    if !gone.isEmpty {
      await session.events(.note("not checked, because they do not answer: \(NameList.of(gone))"))
    }
    return skipped.union(gone)
  }

  private func check(_ clients: ClusterClients, without skipped: Set<String>) async throws
    -> [Check]
  {
    let working: ClusterSpec = session.cluster.without(skipped)
    let facts = try session.state.facts()
    let cluster = working.namedAsNodes(facts)
    var left = session.cluster
    left.hosts.removeAll { !skipped.contains($0.name) }
    let hosts = Dictionary(zip(cluster.hosts.map(\.name), working.hosts.map(\.name))) { $1 }
    let checks = try await Verifier(
      cluster: cluster,
      clients: clients,
      timeout: timeout,
      others: Set(left.namedAsNodes(facts).hosts.map(\.name))
    ) { nodes in
      let found = try await session.fleet.each(of: nodes.compactMap { hosts[$0] }) {
        try await $0.access.probe().facts
      }
      return hosts.compactMapValues { try? found[$0]?.get() }
    } loadedImages: { nodes in
      let found = try await session.fleet.shellImages(on: nodes.compactMap { hosts[$0] })
      return hosts.compactMapValues { found[$0] }
    }.run()
    let failed = Set(checks.filter { $0.area == "node" && !$0.passed }.map(\.subject))
    var reasons: [Check] = []
    for (host, node) in zip(working.hosts, cluster.hosts) where failed.contains(node.name) {
      reasons += try await whyNotJoined(host.name, as: node.name, clients)
    }
    let strays = try await EtcdObserver(
      cluster: working,
      state: session.state,
      fleet: session.fleet
    ).strays()
    reasons += strays.sorted { $0.key < $1.key }.map {
      Check(area: "etcd", subject: "\($0) cluster ID", passed: false, detail: $1)
    }
    record(checks + reasons, hosts: hosts, skipped: skipped)
    return checks + reasons
  }

  /// Records failed checks for `status`; `hosts` maps each node to its host's name.
  private func record(_ checks: [Check], hosts: [String: String], skipped: Set<String>) {
    let failed: [Check] = checks.filter(\.isBroken)
    guard !failed.isEmpty else {
      // Checks that skipped a host prove nothing about that host.
      guard session.state.failedChecks?.host.map(skipped.contains) != true else { return }
      return session.state.record(failedChecks: nil)
    }
    let common: (name: String, count: Int)? = checks.commonNode
    session.state.record(
      failedChecks: FailedChecks(
        count: failed.count,
        host: common.flatMap { hosts[$0.name] },
        involving: common?.count ?? 0,
        examples: failed.prefix(3).map { session.cluster.redacting("\($0.subject): \($0.detail)") },
        time: .now()
      )
    )
  }

  /// Returns the host's own reasons why its node is not Ready.
  private func whyNotJoined(_ host: String, as node: String, _ clients: ClusterClients) async throws
    -> [Check]
  {
    func failed(_ failure: Failure) -> Check {
      Check(area: "join", subject: host, passed: false, detail: failure.description)
    }
    guard let member = session.fleet[host] else { return [] }
    do {
      return try await JoinCheck(on: member, clients, nodeName: node)?.findings.map(failed) ?? []
    } catch let failure as Failure {
      return [failed(failure)]
    }
  }
}
