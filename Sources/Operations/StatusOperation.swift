// SPDX-License-Identifier: Apache-2.0

import Artifacts
package import Catalog
package import ClusterAPI
import Components
import Engine
import Facts
import Planner
import Spec
import Transport
import Values
package import Verify

/// One host as `status` shows it.
package struct HostStatus: Codable, Sendable {
  package var name: String
  package var address: String
  package var roles: [String]
  /// The state of each unit (`active`, `failed`, …); empty if the host does not answer.
  ///
  /// Of an etcd that is full, nearly full, or of another cluster, it says so. The service that makes
  /// snapshots of etcd is listed only if it failed.
  package var units: [String: String]
  package var node: NodeStatus?
  /// Why the host does not answer.
  package var fault: String?
  package var worker: Bool
  /// Why the host needs a reboot; nil if it needs none.
  package var rebootReasons: [String]?
  /// When its newest snapshot of etcd was made, in seconds since 1970; 0 if it has none, and nil
  /// if the host keeps no snapshots.
  package var snapshotTime: Int64?

  /// Says that the host needs a reboot, and why.
  package var rebootNote: String? {
    rebootReasons.map { "\(name) needs a reboot: \($0.joined(separator: "; "))." }
  }

  package var isHealthy: Bool { problem == nil }

  /// Whether any service of Kubernetes or etcd runs; a container runtime may serve others.
  package var runsKubernetes: Bool { HostService.all().contains { units[$0.unit] == "active" } }

  /// What does not work there; nil if everything does.
  package var problem: String? {
    if let fault { return fault }
    let stopped = units.filter { $0.value != "active" }.map { "\($0.key) is \($0.value)" }
    guard stopped.isEmpty else { return stopped.sorted().joined(separator: ", ") }
    guard worker, node?.ready != true else { return nil }
    return node.map { "the node is not Ready: \($0.reason)" } ?? "it has no node in the cluster"
  }
}

/// Reads the state of hosts and nodes.
package struct StatusOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// The hosts in the order of the spec.
  package func run() async throws -> [HostStatus] {
    let cluster = session.cluster
    let answers = try await session.fleet.each { member in
      try await HostSample(of: cluster.services(on: member.spec), on: member)
    }
    let facts = try session.state.facts()
    let named = cluster.namedAsNodes(facts).hosts
    let nodes = try await nodes(named.map(\.name))
    let members = cluster.hosts(with: .etcd).map(\.name).filter { host in
      (try? answers[host]?.get())?.units[Self.etcd] == "active"
    }
    let crowded = try await crowded(members, facts)
    let strays = try await EtcdObserver(
      cluster: cluster,
      state: session.state,
      fleet: session.fleet
    ).strays()
    return zip(cluster.hosts, named).map { host, named in
      var status = HostStatus(
        name: host.name,
        address: named.nodeIP.description,
        roles: host.roles.map(\.rawValue).sorted(),
        units: [:],
        node: nodes.first { $0.name == named.name },
        worker: host.roles.contains(.worker)
      )
      switch answers[host.name] {
      case .success(let sample):
        status.units = sample.units
        status.rebootReasons = sample.rebootReasons?.map(\.description)
        status.snapshotTime = sample.snapshotTime
        if let state = crowded[host.name] { status.units[Self.etcd] = state }
        if let stray = strays[host.name] { status.units[Self.etcd] = stray }
      case .failure(let failure): status.fault = failure.what
      case nil: status.fault = "the host was not contacted"
      }
      return status
    }
  }

  /// Returns the oldest release on the nodes, or else that of the spec; nil if there is no cluster.
  package func release(_ hosts: [HostStatus]) async -> ReleaseStatus? {
    let cluster = session.cluster
    let version =
      hosts.compactMap(\.node).compactMap { KubernetesVersion.reported($0.kubeletVersion) }.min()
      ?? cluster.kubernetes.version
    guard version != .unspecified, hosts.contains(where: \.runsKubernetes) else { return nil }
    let newest = await session.surveyor.artifacts.announcedPatch(
      after: version,
      sources: cluster.artifacts.sources.map(ArtifactSource.init),
      within: session.minimumTimeout.limit(.seconds(3))
    )
    return ReleaseStatus(version, newestPatch: newest)
  }

  /// Says why nothing is known about the nodes, if this machine has no state of the cluster.
  package func missingState(_ hosts: [HostStatus]) -> String? {
    guard !session.state.exists else { return nil }
    guard hosts.contains(where: \.runsKubernetes) else {
      return hosts.allSatisfy { $0.fault == nil } ? "no cluster yet: run `kubewright up`" : nil
    }
    guard session.cluster.manages(.keys) else {
      return "\(session.state.path) does not exist, so the nodes are unknown: run `kubewright up`"
    }
    return "the keys are not in \(session.state.path), so the nodes are unknown: "
      + KeyChecks.waysToGetKeys
  }

  /// The containers of every worker, in the order of the spec.
  package func containers() async throws -> [NodeContainer] {
    let clients = try await session.surveyor.recordedControlPlane().clients
    let workers = session.cluster.namedAsNodes(try session.state.facts()).hosts(with: .worker)
    return try await clients.withAnyAPI { api in
      var containers: [NodeContainer] = []
      for host in workers { containers += try await NodeContainers.of(host.name, api) }
      return containers
    }
  }

  /// The nodes in the API; none if it does not answer.
  private func nodes(_ names: [String]) async throws -> [NodeStatus] {
    guard session.state.exists else { return [] }
    do {
      return try await session.surveyor.recordedControlPlane().clients.nodes(names)
    } catch let failure as Failure {
      await session.events(.note("the API does not answer: \(failure.what)"))
      return []
    }
  }

  private static let etcd = "etcd.service"

  /// The members whose databases are full, or at more than three quarters of their size limit.
  private func crowded(
    _ members: [String],
    _ facts: [String: HostFacts]
  ) async throws -> [String: String] {
    guard session.state.exists, !members.isEmpty else { return [:] }
    let clients: ClusterClients
    do { clients = try await session.surveyor.recordedControlPlane().clients } catch is Failure {
      return [:]
    }
    var found: [String: String] = [:]
    for host in members {
      do {
        let status = try await clients.withEtcd(of: host) { try await $0.status() }
        let limit = Etcd.sizeLimit(of: session.cluster, on: facts[host]?.architecture ?? .amd64)
        let percent = status.usedSize * 100 / limit
        // Each member knows of all whether one is full.
        if status.isFull {
          return Dictionary(uniqueKeysWithValues: members.map { ($0, EtcdAPI.outOfSpace) })
        }
        if percent > 75 { found[host] = "at \(percent)% of its size limit" }
      } catch is Failure {
        // The next member may answer.
        continue
      }
    }
    return found
  }
}
