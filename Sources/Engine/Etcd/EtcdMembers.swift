// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Components
import Resources
package import Spec
import Values

/// The changes to etcd's members, so that they match the spec's hosts with the role etcd.
///
/// They follow from `CurrentState` alone, and a plan shows them first.
package struct EtcdMembers: Sendable, Equatable {
  /// The state of etcd and its hosts.
  package struct CurrentState: Sendable {
    /// Hosts with the role etcd that have a member's data.
    package var withData: Set<String>
    /// Hosts of this cluster that have a member's data, but no longer the role etcd.
    package var withoutRole: [String]
    /// Hosts without the role that certainly have no data.
    package var withoutData: [HostSpec]
    /// Whether any host belongs to this cluster already.
    package var isInstalled: Bool
    /// The member list; nil if no member answers.
    package var members: [EtcdAPI.Member]?
    /// Hosts whose member is healthy.
    package var healthy: Set<String>
    /// The IDs of the members that take part; nil if that is not known.
    package var connected: Set<String>?
    /// Hosts that had another address when `up` last ran.
    package var moved: Set<String> = []
    /// Hosts with data whose etcd an unfinished restore has disabled, if no member answers.
    package var disabled: Set<String> = []
    /// The ID of the member on each host that answers.
    package var ids: [String: String] = [:]
    /// The host of the leader, if it is known.
    package var leader: String?
    package var record: EtcdRecord
    /// Whether the data is lost, and a restore follows.
    package var isRestored = false
    /// Whether etcd accepts no writes, because its database is full.
    package var isFull = false

    package init(
      withData: Set<String> = [],
      withoutRole: [String] = [],
      withoutData: [HostSpec] = [],
      isInstalled: Bool = false,
      members: [EtcdAPI.Member]? = nil,
      healthy: Set<String> = [],
      record: EtcdRecord = EtcdRecord()
    ) {
      self.withData = withData
      self.withoutRole = withoutRole
      self.withoutData = withoutData
      self.isInstalled = isInstalled
      self.members = members
      self.healthy = healthy
      self.record = record
    }

    /// Returns the hosts on record that have no role etcd in `cluster`, and may still have data.
    ///
    /// They have left the spec, or are workers that this run leaves out because they do not answer.
    func missing(from cluster: ClusterSpec) -> [String] {
      let seen = Set((cluster.hosts(with: .etcd) + withoutData).map(\.name))
      return record.initialClusters.keys.sorted().filter { !seen.contains($0) }
    }
  }

  /// A member to remove.
  package struct Removal: Sendable, Equatable {
    package var id: String
    package var name: String
    /// Whether its data is lost; otherwise the spec has no such host, and the member may still run.
    package var hasLostData: Bool
    /// Whether the other members have no connection to it.
    package var isSilent = false

    /// Whether it has to leave first: etcd accepts no new member while one does not answer.
    var leavesFirst: Bool { hasLostData || isSilent }

    package var why: String {
      hasLostData
        ? "its data is gone"
        : "not a host of the spec with the role etcd" + (isSilent ? ", and does not answer" : "")
    }
  }

  package var record: EtcdRecord
  package var leaving: [Removal] = []
  /// Hosts that join, one after the other.
  package var joining: [String] = []
  /// Hosts that have joined as learners, which do not vote yet.
  package var learners: [String] = []
  /// Those of `joining` that are in the member list already, but never started.
  package var unstarted: [String] = []
  /// Members on hosts that lose the role, which leave after the others have joined.
  package var retiring: [Removal] = []
  /// The IDs of members whose hosts have new addresses, by host.
  package var moved: [String: String] = [:]
  /// Hosts that cannot join before this run has repaired a member, because none answers.
  package var postponed: [String] = []
  /// Whether no member answers, so that only a later survey can compare them with the spec.
  package var isUnknown = false
  /// Hosts without the role that may have members, if no member answers.
  package var missing: [String] = []
  /// Hosts whose members can answer requests now.
  package var present: [String] = []
  /// Those of `present` whose members are not healthy.
  package var unhealthy: [String] = []
  /// The host of the leader, if it is known.
  package var leader: String?

  /// The record after a run that has come to its end: without the members that left, if they are
  /// known.
  package func recordWhenDone(_ cluster: ClusterSpec) -> EtcdRecord {
    var record = record
    record.isFormed = true
    record.release = cluster.kubernetes.version
    guard !isUnknown else { return record }
    record.learners = nil
    record.isRestoring = nil
    let members = cluster.hosts(with: .etcd).map(\.name)
    record.initialClusters = record.initialClusters.filter { members.contains($0.key) }
    return record
  }

  /// - Throws: `Failure` (`state`) if etcd cannot get from `found` to the hosts of the spec.
  package init(_ cluster: ClusterSpec, _ found: CurrentState) throws {
    let hosts = cluster.hosts(with: .etcd)
    leader = found.leader
    record = EtcdRecord(
      isFormed: found.record.isFormed,
      adoptedData: found.record.adoptedData
    )
    record.release = found.record.release
    record.isRestoring = found.record.isRestoring
    let founding = EtcdInitialCluster.founding(hosts)
    for host in hosts {
      record.initialClusters[host.name] = found.record.initialClusters[host.name] ?? founding
    }

    let former = cluster.hosts.filter { found.withoutRole.contains($0.name) }
    guard !former.isEmpty || hosts.contains(where: { found.withData.contains($0.name) }) else {
      if !found.isRestored { try Self.requireNoData(found, in: cluster) }
      // No host has data, so all members start a new etcd cluster together.
      record = EtcdRecord(isFormed: found.isRestored)
      for host in hosts { record.initialClusters[host.name] = founding }
      return
    }
    let empty = hosts.filter { !found.withData.contains($0.name) }
    guard let members = found.members, !members.isEmpty else {
      if let host = former.first {
        throw Self.noAnswer("leave", host.name, Self.returning(former.map(\.name)))
      }
      let holders = hosts.map(\.name).filter(found.withData.contains)
      if !found.isRestored {
        try Self.requireRestoredData(on: holders, found)
        try Self.requireFormerAddress(of: holders, found)
      }
      isUnknown = true
      record.learners = found.record.learners
      if record.isFormed {
        postponed = empty.map(\.name)
        missing = found.missing(from: cluster)
        // They stay on record until the member list tells.
        for name in missing {
          record.initialClusters[name] = found.record.initialClusters[name]
        }
      } else {
        if let fault = Self.lostFounders(of: holders, found.record, hosts) { throw fault }
        // An interrupted run left founders. They need each other first, and not the new hosts.
        let founders = hosts.filter { found.withData.contains($0.name) }
          .compactMap { found.record.initialClusters[$0.name]?.members }.flatMap(\.self)
        postponed = empty.map(\.name).filter { name in
          !founders.isEmpty && !founders.contains { $0.hasPrefix("\(name)=") }
        }
      }
      return
    }
    // Its members are not healthy then, which looks like a lost majority.
    guard !found.isFull || found.isRestored else { throw Self.full }
    record.isFormed = true
    try compare(members, with: hosts, former: former, found, leavesLast: Etcd.hasLearners(cluster))
    // If this run is interrupted, these may be needed for a majority.
    let kept = (leaving + retiring).filter { !$0.hasLostData }.map(\.name)
    for name in kept where !joining.contains(name) {
      record.initialClusters[name] = found.record.initialClusters[name]
    }
    record.learners = (joining + learners).isEmpty ? nil : joining + learners
    if record.learners == nil { record.isRestoring = nil }
    present = hosts.map(\.name).filter { !joining.contains($0) } + retiring.map(\.name)
    unhealthy = present.filter { !found.healthy.contains($0) && !learners.contains($0) }
    let lost = members.filter { member in
      !member.isLearner && leaving.contains { $0.id == member.id && $0.leavesFirst }
    }
    try requireMajority(members, healthy: found.healthy, dead: unhealthy.count + lost.count)
  }
}
