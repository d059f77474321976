// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Spec
import Values

/// When etcd cannot get from its state to the spec, and what the user can do.
extension EtcdMembers {
  /// Returns why members that an interrupted first run has begun can never start; nil if they can.
  static func lostFounders(
    of holders: [String],
    _ record: EtcdRecord,
    _ hosts: [HostSpec]
  ) -> Failure? {
    for holder in holders {
      guard let initial = record.initialClusters[holder], initial.state == .new else { continue }
      let founders = initial.members.map { String($0.prefix { $0 != "=" }) }
      let gone = founders.filter { name in !hosts.contains { $0.name == name } }
      guard founders.count - gone.count < founders.count / 2 + 1 else { continue }
      return Failure(
        .state,
        host: holder,
        "etcd cannot start without \(gone.joined(separator: ", "))",
        why: "an interrupted run has begun a cluster of \(founders.joined(separator: ", "))",
        remedy:
          "restore the former roles in the spec and run `kubewright up`; then change the roles"
      )
    }
    return nil
  }

  static let full = Failure(
    .state,
    "etcd's database is full, so nothing in the cluster can change",
    why: "etcd has the alarm NOSPACE",
    remedy:
      "compact its history, defragment its members and disarm the alarm, with the commands in "
      + "docs/troubleshooting.md; then run the same command again"
  )

  /// Checks that the members on `holders` can find each other: one with a vote keeps its address.
  /// - Throws: `Failure` (`state`).
  static func requireFormerAddress(of holders: [String], _ found: CurrentState) throws {
    let voters = holders.filter { found.record.learners?.contains($0) != true }
    for hosts in [voters, holders] where hosts.count > 1 && found.moved.isSuperset(of: hosts) {
      throw Failure(
        .state,
        "the members of etcd cannot get new addresses all at once",
        why: "they find each other by the former ones: \(hosts.joined(separator: ", "))",
        remedy:
          "keep the former address of one host, also in the spec, until `kubewright up` is done; only "
          + "if all former addresses are gone, run `kubewright restore --from \(hosts[0])`, which "
          + "continues with the data of that host"
      )
    }
  }

  /// Checks that no host of `holders` would start the former etcd beside the one that an unfinished
  /// restore has made.
  ///
  /// A restore cannot move data out of the way whose disk is not mounted.
  /// - Throws: `Failure` (`state`).
  static func requireRestoredData(on holders: [String], _ found: CurrentState) throws {
    let initial = found.record.initialClusters
    // The record names a new member before it starts.
    func hasJoined(_ host: String) -> Bool {
      initial[host]?.state == .existing && !found.disabled.contains(host)
    }
    guard found.record.isRestoring == true,
      let first = holders.first(where: { initial[$0]?.isRestored == true }),
      let other = holders.first(where: { $0 != first && !hasJoined($0) })
    else { return }
    throw Failure(
      .state,
      host: other,
      "holds etcd's data from before the restore on \(first)",
      why: "it would start a second cluster; maybe its disk was not mounted during the restore",
      remedy: "run the restore again, which moves this data out of the way; or delete it: "
        + resetMember(other)
    )
  }

  /// Its certificates may have expired, which `up` repairs only without a change of members.
  private static let startOthers =
    "restore the former roles in the spec and run `kubewright up`, which starts etcd and renews its "
    + "certificates; then change the roles"

  /// Checks that a new etcd cluster would not replace an existing one.
  /// - Throws: `Failure` (`state`).
  static func requireNoData(_ found: CurrentState, in cluster: ClusterSpec) throws {
    let gone = found.missing(from: cluster)
    // `adopt` records no members, and a reload may have deleted all signs of an adopted cluster.
    let isAdopted = found.record.initialClusters.isEmpty || found.record.adoptedData != nil
    guard found.record.isFormed, found.isInstalled || isAdopted || !gone.isEmpty else { return }
    let folders = Set((found.record.adoptedData ?? [:]).values).union(["/var/lib/etcd"]).sorted()
    throw Failure(
      .state,
      "no host with the role etcd holds this cluster's data"
        + (gone.isEmpty ? "" : "; \(gone.joined(separator: ", ")) held it"),
      why: "an empty etcd would replace everything in the cluster's API",
      remedy:
        "put the hosts that held it back into the spec, and check that "
        + "\(folders.joined(separator: " or ")) is mounted there; if the data is lost, run "
        + "`kubewright restore BACKUP`, or `kubewright reset` and `kubewright up` for an empty cluster"
    )
  }

  static func resetMember(_ host: String) -> String {
    "run `kubewright reset --host \(host)`, then `kubewright up`: the member rejoins without data"
  }

  /// Checks that etcd can change its members, which needs a majority.
  ///
  /// Members that were added earlier may start without one, and may restore it. Members outside the
  /// spec count as alive: etcd itself refuses to remove a member that its majority needs.
  func requireMajority(
    _ members: [EtcdAPI.Member],
    healthy: Set<String>,
    dead: Int
  ) throws {
    let isChanged = !leaving.isEmpty || !retiring.isEmpty || !learners.isEmpty
    guard isChanged || joining.count > unstarted.count else { return }
    let healthy = present.filter(healthy.contains)
    let voters = members.filter { !$0.isLearner }.count
    guard healthy.isEmpty || voters - dead < voters / 2 + 1 else { return }
    let count =
      dead > 0
      ? "\(dead) of \(voters) members are not healthy" : "no host of the spec has a voting member"
    throw Failure(
      .state,
      "etcd has lost its majority, so no host can join or leave: \(count)",
      why: "healthy: \(healthy.isEmpty ? "none" : healthy.joined(separator: ", "))",
      remedy: Self.startOthers
    )
  }

  /// The remedy for hosts whose members have to start before they can leave.
  static func returning(_ hosts: [String]) -> String {
    "give \(hosts.joined(separator: ", ")) the role etcd in the spec and run `kubewright up`, which "
      + "starts etcd and renews its certificates; then take the role away"
  }

  static func noAnswer(
    _ verb: String,
    _ host: String,
    _ remedy: String = startOthers
  ) -> Failure {
    Failure(
      .state,
      host: host,
      "cannot \(verb) etcd, which has lost its majority: no member answers",
      remedy: remedy
    )
  }
}
