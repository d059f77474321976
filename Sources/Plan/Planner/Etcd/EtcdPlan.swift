// SPDX-License-Identifier: Apache-2.0

import Components
package import Spec
import Values

/// The plan that takes etcd from its observed state to the spec's hosts with the role etcd.
package struct EtcdPlan: Sendable {
  /// A member to remove.
  package struct Removal: Sendable, Equatable {
    package enum Reason: Sendable {
      /// Its data is gone, or it never had a vote.
      case lostData
      /// The spec has no etcd host for the member, and the other members have no connection to it.
      case silent
      /// The spec has no etcd host for the member, but it may still be running.
      case unwanted
    }

    package var id: String
    package var name: String
    package var reason: Reason

    package var hasLostData: Bool { reason == .lostData }
  }

  let cluster: ClusterSpec
  /// The record that is saved in the state directory before the first change.
  package internal(set) var record: EtcdRecord
  package internal(set) var leaving: [Removal] = []
  /// Members on hosts that lose the etcd role; they are removed after the new members have joined.
  package internal(set) var retiring: [Removal] = []
  /// Hosts that join, one after the other.
  package internal(set) var joining: [String] = []
  /// The hosts in `joining` that are in the member list already, but never started.
  var unstarted: [String] = []
  /// Hosts that have joined as learners, which do not vote yet.
  package internal(set) var learners: [String] = []
  /// The IDs of members whose hosts have new addresses, by host.
  package internal(set) var moved: [String: String] = [:]
  /// Hosts whose members can answer requests now.
  package internal(set) var present: [String] = []
  /// The hosts in `present` whose members are not healthy.
  package internal(set) var unhealthy: [String] = []
  /// The steps that clear etcd's alarms.
  var healing: [EtcdStep] = []
  package let leader: String?
  /// How many members vote now; 0 if none answers.
  private(set) var voterCount: Int = 0
  /// Whether no member answers, so that the members can be compared with the spec only later.
  package private(set) var isUnknown = false
  /// Hosts that cannot join before this run has repaired a member, because none answers.
  package private(set) var postponed: [String] = []
  /// Hosts without the etcd role that may still run members; set only if no member answers.
  private(set) var missing: [String] = []

  /// Hosts with the role that the run leaves out; their members stay as they are.
  let absent: [String]
  let rescue: EtcdRecoverySources
  let isCorrupt: Bool

  var hosts: [HostSpec] { cluster.hosts(with: .etcd) }

  /// - Throws: `Failure` (`state`) if no safe plan exists.
  package init(_ cluster: ClusterSpec, _ found: EtcdObservation) throws {
    self.cluster = cluster
    record = found.record
    leader = found.leader
    absent = found.outage.hosts(with: .etcd)
    rescue = EtcdRecoverySources(found)
    isCorrupt = found.isCorrupt
    try requireOneCluster(found)
    let holders = cluster.hosts.filter { [all = found.holders] in all.contains($0.name) }
    try requireQuorum(among: holders.map(\.name), found)
    // These hosts have left the spec, or are workers that this run leaves out.
    let gone = record.initialClusters.keys.sorted().filter { name in
      !hosts.contains { $0.name == name } && found.hasData[name] == nil
    }
    guard !holders.isEmpty else {
      try found.requireNoData(gone: gone)
      guard !record.mayStillRun, !found.hasCopiedKeys else {
        throw EtcdPlanError.keysInUse(by: cluster.name, mayStillRun: record.mayStillRun)
      }
      record = record.after(.found(hosts, name: cluster.name))
      return
    }
    record = record.after(.identify(found.clusters.identity))
    keepInitialClusters(of: found.members.isEmpty && record.isFormed ? gone : [], found)
    if found.members.isEmpty {
      try repair(holders, found)
      missing = record.isFormed ? gone : []
    } else {
      record = record.after(.serve)
      voterCount = found.members.count { !$0.isLearner }
      try compare(holders, found)
    }
    try requireSameMembers(found)
  }

  /// The record after a run that has finished, without the members that have left.
  package func recordWhenDone(_ cluster: ClusterSpec) -> EtcdRecord {
    var done = record.after(.serve)
    done.release = cluster.kubernetes.version
    guard !isUnknown else { return done }
    done.learners = nil
    done.initialClusters = done.initialClusters.filter { hosts.map(\.name).contains($0.key) }
    return done
  }

  /// Keeps the flags of the spec's members unchanged, and keeps `others` in the record.
  private mutating func keepInitialClusters(of others: [String], _ found: EtcdObservation) {
    record.initialClusters = record.initialClusters.filter { others.contains($0.key) }
    for host in hosts {
      record.initialClusters[host.name] =
        found.record.initialClusters[host.name] ?? .bootstrapping(hosts)
    }
  }

  /// Checks that no host has the data of another etcd cluster.
  ///
  /// A host that has lost the etcd role may have the data of a replaced cluster, because the run
  /// deletes that data.
  private func requireOneCluster(_ found: EtcdObservation) throws {
    let clusters = found.clusters
    let strays = clusters.strays.filter { host, id in
      clusters.holders.isEmpty || !clusters.identity.replaced.contains(id)
        || hosts.contains { $0.name == host }
    }
    guard !strays.isEmpty else { return }
    let hasQuorum =
      !found.healthy.isEmpty || Quorum(of: hosts.count).isReached(by: clusters.holders.count)
    throw EtcdPlanError.twoClusters(clusters, strays: strays.keys.sorted(), hasQuorum: hasQuorum)
  }

  /// Plans the repair if no member answers: hosts with data start, and the others join later.
  private mutating func repair(_ holders: [HostSpec], _ found: EtcdObservation) throws {
    let previous = holders.filter { !$0.roles.contains(.etcd) }.map(\.name)
    if let host = previous.first { throw EtcdPlanError.cannotLeave(host, previous) }
    let names = holders.map(\.name)
    // Members can find each other again only if a voting member keeps its address.
    let voters = names.filter { record.learners?.contains($0) != true }
    for group in [voters, names] where group.count > 1 && found.moved.isSuperset(of: group) {
      throw EtcdPlanError.allMoved(group)
    }
    isUnknown = true
    postponed = hosts.map(\.name).filter { !(names + absent).contains($0) }
    guard !record.isFormed else { return }
    // An earlier run was interrupted while it bootstrapped etcd. Its initial members need each
    // other for quorum, so they start now, and only hosts that were added since have to wait.
    var needed: [String] = []
    for name in names {
      guard let initial = found.record.initialClusters[name] else { continue }
      let initialMembers = initial.members.map { String($0.prefix { $0 != "=" }) }
      let lost = initialMembers.filter { !hosts.map(\.name).contains($0) }
      let canStart = Quorum(of: initialMembers.count).isReached(
        by: initialMembers.count - lost.count
      )
      guard canStart || initial.state == .existing else {
        throw EtcdPlanError.lostInitialMembers(lost, of: initialMembers, on: name)
      }
      needed += initialMembers
    }
    postponed.removeAll { needed.isEmpty || needed.contains($0) }
  }
}

extension EtcdObservation {
  /// Checks that an empty cluster would not replace an existing one.
  fileprivate func requireNoData(gone: [String]) throws {
    switch record.phase {
    case .none, .bootstrapping: return
    // If all hosts are new machines, there is no data to protect. That is not certain for an
    // adopted cluster, whose switches also look new after a reload.
    case .running where !isInstalled && gone.isEmpty && record.adoptedData == nil: return
    case .running, .adopted:
      throw EtcdPlanError.noData(gone: gone, record, EtcdRecoverySources(self))
    case .restoring: throw EtcdPlanError.unfinishedRestore
    }
  }
}
