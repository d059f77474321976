// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Components
package import Facts
package import Planner
package import Spec
import Values

/// Reads which etcd cluster each host's data belongs to, and the status of the members.
package struct EtcdObserver: Sendable {
  private let cluster: ClusterSpec
  private let state: StateDirectory
  private let fleet: Fleet

  package init(cluster: ClusterSpec, state: StateDirectory, fleet: Fleet) {
    self.cluster = cluster
    self.state = state
    self.fleet = fleet
  }

  /// Reads the state of etcd, ignoring members whose data belongs to another etcd cluster.
  package func observe(
    _ facts: [String: HostFacts],
    _ clients: ClusterClients,
    _ events: EventSink
  ) async throws -> EtcdObservation {
    var found = EtcdObservation()
    found.record = try state.etcd()
    found.hasCopiedKeys = StateOrigin(state).isElsewhere
    found.isInstalled = facts.values.contains { $0.manifestCluster == cluster.name }
    found.snapshotAdvice = HostSnapshot.advice(facts.filter { $1.manifestCluster == cluster.name })
    let known = try state.knownHosts()
    for host in cluster.hosts {
      guard let facts = facts[host.name] else { continue }
      // Ignore etcd data on a new worker, because it may belong to an unrelated installation.
      if host.roles.contains(.etcd) || facts.manifestCluster == cluster.name || !facts.holdsEtcdData
      {
        found.hasData[host.name] = facts.holdsEtcdData
      }
      if known.contains(where: { $0.name == host.name && $0.nodeIP != host.nodeIP }) {
        found.moved.insert(host.name)
      }
    }
    guard found.hasData.values.contains(true) else { return found }
    await events(.reading("etcd members"))
    let withData = Set(found.hasData.filter(\.value).keys)
    async let ofAll = ask(withData, clients)
    found.disks = try await disks(facts.filter { found.hasData[$0.key] != nil })
    // A member of another cluster may never answer, so the run does not wait for it.
    let answers: Fleet.Outcomes<Response>
    if found.holders == withData {
      answers = try await ofAll
    } else {
      answers = try await ask(found.holders, clients)
    }
    for host in cluster.hosts.map(\.name) {
      guard case .success(let (members, isHealthy, status, connected)) = answers[host] else {
        continue
      }
      if status?.isLeader == true { found.leader = host }
      if status?.isFull == true { found.isFull = true }
      if status?.isCorrupt == true { found.isCorrupt = true }
      let works: Bool = isHealthy || status?.alarm != nil && status?.hasLeader == true
      if works { found.healthy.insert(host) }
      // An unhealthy member's member list may be outdated.
      guard found.members.isEmpty || works else { continue }
      found.connected = works ? connected ?? found.connected : nil
      found.members = members
    }
    return found
  }

  /// The member list, the member's health and status, and the members that it is connected to.
  private typealias Response = ([EtcdMember], Bool, EtcdAPI.Status?, Set<String>?)

  private func ask(_ hosts: Set<String>, _ clients: ClusterClients) async throws
    -> Fleet.Outcomes<Response>
  {
    let wanted = cluster.hosts(with: .etcd).filter { hosts.contains($0.name) }.map(Etcd.peerURL)
    return try await fleet.each(of: hosts.sorted()) { member in
      try await clients.withEtcd(of: member.spec.name) { etcd -> Response in
        async let isHealthy = etcd.health()
        async let status = try? etcd.status()
        let members = try await etcd.members().map {
          EtcdMember(id: $0.id, name: $0.name, peerURLs: $0.peerURLs, isLearner: $0.isLearner)
        }
        let areWanted = members.allSatisfy { $0.peerURLs.contains(where: wanted.contains) }
        return (
          members, try await isHealthy, await status,
          areWanted ? nil : try await etcd.connectedMembers()
        )
      }
    }
  }

  /// Reads the etcd cluster ID on each host that has etcd data or the etcd role.
  /// - Throws: `Failures` if a host does not answer.
  package func disks(_ facts: [String: HostFacts]) async throws -> [String: EtcdDisk] {
    let members = cluster.hosts(with: .etcd).map(\.name)
    let hosts = facts.filter { $1.holdsEtcdData || members.contains($0) }.keys.sorted()
    return try await fleet.all(of: hosts) {
      try await Self.disk(of: $0, facts[$0.spec.name]?.etcdData)
    }
  }

  /// Describes each reachable etcd host whose data belongs to another cluster, by host name.
  package func strays() async throws -> [String: String] {
    let disks = try await fleet.each(of: cluster.hosts(with: .etcd).map(\.name)) {
      try await Self.disk(of: $0, nil)
    }.compactMapValues { try? $0.get() }
    return EtcdClusters(disks, recorded: try state.etcd().identity).problems
  }

  private static func disk(of member: Fleet.Member, _ directory: String?) async throws -> EtcdDisk {
    EtcdDisk(
      try await member.run(
        EtcdDisk.script(directory: directory),
        or: "cannot read etcd's cluster ID",
        remedy: "\(.runAgain)"
      )
    )
  }
}
