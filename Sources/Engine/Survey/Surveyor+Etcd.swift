// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
import Spec
import Values

extension Surveyor {
  static let data = "/var/lib/etcd/member"

  /// Whether a host has the data of a member of etcd.
  func holdsData(_ facts: HostFacts) -> Bool {
    facts.paths.contains(Self.data) || facts.etcdData != nil
  }

  /// Finds the changes to etcd's members; contacts only hosts that have data.
  func etcdMembers(
    _ facts: [String: HostFacts],
    _ clients: ClusterClients
  ) async throws -> EtcdMembers {
    let ours = cluster.hosts.filter { facts[$0.name]?.manifestCluster == cluster.name }
    func hasData(_ host: HostSpec) -> Bool { facts[host.name].map(holdsData) ?? false }
    let withData = cluster.hosts(with: .etcd).filter(hasData).map(\.name)
    let withoutRole = ours.filter { !$0.roles.contains(.etcd) && hasData($0) }.map(\.name)
    var found = EtcdMembers.CurrentState(
      withData: Set(withData),
      withoutRole: withoutRole,
      withoutData: cluster.hosts.filter { host in
        !host.roles.contains(.etcd) && facts[host.name] != nil && !hasData(host)
      },
      isInstalled: !ours.isEmpty,
      record: try state.etcd()
    )
    found.isRestored = acceptsLostData
    let former = try state.knownHosts()
    found.moved = Set(
      cluster.hosts.filter { host in
        former.contains { $0.name == host.name && $0.nodeIP != host.nodeIP }
      }.map(\.name)
    )
    let holders = withData + withoutRole
    guard !holders.isEmpty else { return try EtcdMembers(cluster, found) }
    await events(.phase("etcd members"))
    let wanted = cluster.hosts(with: .etcd).map { Etcd.peerURL(of: $0) }
    let answers = try await fleet.each(of: holders) { member in
      try await clients.withEtcd(of: member.spec.name) { etcd in
        let members = try await etcd.members()
        let areWanted = members.allSatisfy { $0.peerURLs.contains(where: wanted.contains) }
        return (
          members, try await etcd.health(), try? await etcd.status(),
          areWanted ? nil : try await etcd.connectedMembers()
        )
      }
    }
    // After a restore, hosts that took no part may still run the former cluster. The last list of
    // members counts.
    let isKnown = found.record.initialClusters.keys.contains
    for host in holders.filter({ !isKnown($0) }) + holders.filter(isKnown) {
      guard case .success(let (members, isHealthy, status, connected)) = answers[host] else {
        continue
      }
      found.ids[host] = status?.member
      if status?.isLeader == true { found.leader = host }
      if status?.isFull == true { found.isFull = true }
      if isHealthy {
        found.healthy.insert(host)
        found.connected = connected ?? found.connected
      }
      // The list of an unhealthy member may be outdated.
      if found.members == nil || isHealthy { found.members = members }
    }
    if found.members == nil, found.record.isRestoring == true {
      found.disabled = try await disabledMembers(among: withData)
    }
    return try EtcdMembers(cluster, found)
  }

  /// Returns the hosts on which no run has started etcd since a restore has disabled it.
  private func disabledMembers(among hosts: [String]) async throws -> Set<String> {
    let answers = try await fleet.all(of: hosts) { member in
      try await member.run(
        "systemctl is-enabled etcd.service 2>/dev/null || :\n",
        or: "cannot ask systemd about etcd",
        remedy: "run the same command again"
      )
    }
    return Set(answers.filter { $0.value.hasPrefix("disabled") }.keys)
  }
}
