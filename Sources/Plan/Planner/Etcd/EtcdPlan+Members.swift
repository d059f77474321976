// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Values

extension EtcdPlan {
  /// Compares the member list with the hosts, by peer URL; `holders` have data.
  mutating func compare(_ holders: [HostSpec], _ found: EtcdObservation) throws {
    if found.isFull {
      healing = EtcdStep.defragmenting(found.healthy.sorted(), leader: leader, isFull: true)
    }
    var members = sortOut(holders, found)
    for host in hosts where !absent.contains(host.name) {
      switch (members.first { $0.isOn(host) }, holders.contains(host)) {
      case (let member?, true):
        if member.isLearner { learners.append(host.name) }
      case (let member?, false) where member.name.isEmpty:
        unstarted.append(host.name)
      case (let member?, false):
        joining.append(host.name)
        leaving.append(Removal(id: member.id, name: member.name, reason: .lostData))
        members.removeAll { $0.id == member.id }
      case (nil, false):
        joining.append(host.name)
      case (nil, true):
        // The data is stale if another host has a current member, even if that host is losing the
        // role.
        let isStale = holders.contains { holder in found.members.contains { $0.isOn(holder) } }
        throw EtcdPlanError.notMember(host.name, found.members, isStale: isStale)
      }
    }
    // etcd allows one learner at a time, so members that were added already start first.
    joining = unstarted + joining
    recordJoining(members, found)
    present = hosts.map(\.name).filter { !(joining + absent).contains($0) } + retiring.map(\.name)
    unhealthy = present.filter { !found.healthy.contains($0) && !learners.contains($0) }
    if found.isCorrupt {
      // An absent member may be the damaged one, and learners do not report their hash.
      let voters: [String] = present.filter { !learners.contains($0) } + absent
      healing.insert(EtcdStep(.disarmCorruption, voters), at: 0)
    }
    try requireQuorum(found)
  }

  /// Finds the members whose addresses are not in the spec, and returns the member list that new
  /// members will see.
  private mutating func sortOut(_ holders: [HostSpec], _ found: EtcdObservation) -> [EtcdMember] {
    var members: [EtcdMember] = []
    for var member in found.members {
      if hosts.contains(where: member.isOn) {
        members.append(member)
      } else if let host = holders.first(where: { found.hasMoved(member, to: $0) }) {
        moved[host.name] = member.id
        member.peerURLs = [Etcd.peerURL(of: host)]
        members.append(member)
      } else {
        let previous = holders.first(where: member.isOn)
        let isEmpty = cluster.hosts.contains { member.isOn($0) && found.hasData[$0.name] != nil }
        var removal = Removal(id: member.id, name: member.name, reason: .unwanted)
        // A learner is removed first, like a member without data: it has no vote, and no other
        // member can join while it exists.
        if member.isLearner || isEmpty && previous == nil {
          removal.reason = .lostData
        } else if found.connected?.contains(member.id) == false,
          !found.healthy.contains(previous?.name ?? "")
        {
          removal.reason = .silent
        }
        if removal.reason == .unwanted, let previous {
          // The spec edit that removed the role may also have renamed the host.
          removal.name = previous.name
          retiring.append(removal)
          members.append(member)
        } else {
          leaving.append(removal)
          if !leavesFirst(removal) { members.append(member) }
        }
      }
    }
    return members
  }

  /// Whether a member leaves before others join: etcd accepts no new member while a member does not
  /// answer, and without learners, a new member counts for quorum before it runs.
  ///
  /// A corrupt member must not give its data to a new member.
  func leavesFirst(_ member: Removal) -> Bool {
    member.reason != .unwanted || !Etcd.hasLearners(cluster) || isCorrupt
  }

  private mutating func recordJoining(_ members: [EtcdMember], _ found: EtcdObservation) {
    var urls = members.filter { !$0.name.isEmpty }.flatMap { member in
      // A joining host may have the name of a member that leaves later, and etcd would treat both
      // entries as one member. Renaming the old entry is safe, because etcd compares only the
      // addresses with its member list. Source: ValidateClusterAndAssignIDs of etcd.
      let name = joining.contains(member.name) ? "\(member.name)_former" : member.name
      return member.peerURLs.map { "\(name)=\($0)" }
    }
    for host in joining.compactMap({ name in hosts.first { $0.name == name } }) {
      urls.append("\(host.name)=\(Etcd.peerURL(of: host))")
      record.initialClusters[host.name] = EtcdInitialCluster(members: urls, state: .existing)
    }
    // Leaving members stay in the record, because quorum may need them if this run is interrupted.
    for member in leaving + retiring where !member.hasLostData && !joining.contains(member.name) {
      record.initialClusters[member.name] = found.record.initialClusters[member.name]
    }
    record.learners = (joining + learners).isEmpty ? nil : joining + learners
  }

  /// Checks that etcd can change its members.
  ///
  /// Members that were added earlier may start without quorum, and may restore it. Members outside
  /// the spec count as alive: etcd itself refuses to remove a member that its quorum needs.
  private func requireQuorum(_ found: EtcdObservation) throws {
    guard !(leaving + retiring).isEmpty || !learners.isEmpty || joining != unstarted else { return }
    let voters = found.members.filter { !$0.isLearner }.map(\.id)
    let dead =
      absent.count + unhealthy.count
      + leaving.count { $0.reason != .unwanted && voters.contains($0.id) }
    let healthy = present.filter(found.healthy.contains)
    guard healthy.isEmpty || !Quorum(of: voters.count).isReached(by: voters.count - dead) else {
      return
    }
    let names: [String] = found.members.filter { !$0.isLearner }.map(\.name)
    throw EtcdPlanError.noQuorum(
      of: names,
      healthy: healthy.filter { !learners.contains($0) },
      rescue
    )
  }
}

extension EtcdObservation {
  /// Whether `host` has the data of `member`, which the member list shows at another address.
  ///
  /// A learner cannot move: etcd would treat it as a voting member, and never promote it. Source:
  /// etcd issue 21694.
  fileprivate func hasMoved(_ member: EtcdMember, to host: HostSpec) -> Bool {
    host.roles.contains(.etcd) && !member.isLearner && !members.contains { $0.isOn(host) }
      && disks[host.name]?.member.map(String.init) == member.id
  }
}
