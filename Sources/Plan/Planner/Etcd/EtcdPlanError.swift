// SPDX-License-Identifier: Apache-2.0

import Components
package import Values

/// The errors and remedies for when etcd cannot be brought in line with the spec.
package enum EtcdPlanError {
  /// `hasQuorum` tells whether the current cluster can continue without the `strays`.
  static func twoClusters(_ clusters: EtcdClusters, strays: [String], hasQuorum: Bool) -> Failure {
    let remedy: Remedy =
      switch clusters.holders.first {
      case nil: "run \(.restoreBackup), or \(.restoreFrom(strays[0])) to continue with this data"
      case _ where hasQuorum: resetMember(strays[0])
      case let holder?: "run \(.restoreFrom(holder)), which sets the other data aside"
      }
    let first =
      clusters.isGuess
      ? "Kubewright cannot tell which data is newer, so inspect both; to keep "
        + "\(clusters.identity.id ?? "")"
      : "mount the right disk at /var/lib/etcd; if there is none"
    return Failure(
      .state,
      "the etcd hosts belong to two clusters",
      why: strays.map { "\($0) is \(clusters.problems[$0] ?? "")" }.joined(separator: "\n"),
      remedy: Remedy("\(first), \(remedy)")
    )
  }

  static let unfinishedRestore = Failure(
    .state,
    "a restore has set etcd's data aside, and did not finish",
    remedy: Remedy("run \(.repeatRestore)")
  )

  private static let secondCluster: String =
    "for a second cluster, change metadata.name, which gives it keys of its own"

  /// The error for empty hosts beside keys that another cluster may have.
  static func keysInUse(by cluster: String, mayStillRun: Bool) -> Failure {
    let cause: String =
      mayStillRun
      ? "\(cluster) was never reset; if it still runs"
      : "its state directory was copied or moved here; if the original makes a cluster too"
    return Failure(
      .state,
      "these hosts would form a new, empty cluster with the keys of \(cluster)",
      why: "\(cause), the administrators of each cluster would control both",
      remedy: Remedy(
        """
        \(secondCluster)
          if the previous hosts are gone, run \(.restoreBackup); or, for an empty cluster with new \
        keys, move .kubewright/\(cluster) aside
        """
      )
    )
  }

  static func noData(gone: [String], _ record: EtcdRecord, _ rescue: EtcdRecoverySources) -> Failure
  {
    let directories = Set((record.adoptedData ?? [:]).values).union(["/var/lib/etcd"]).sorted()
    let empty =
      rescue.isEmpty
      ? ", or `kubewright reset`, which wipes all hosts, and `kubewright up` for an empty cluster"
      : ""
    return Failure(
      .state,
      "no host with the role etcd holds this cluster's data"
        + (gone.isEmpty ? "" : "; \(gone.joined(separator: ", ")) held it"),
      why: "an empty etcd would replace everything in the cluster's API",
      remedy: Remedy(
        """
        \(secondCluster)
          otherwise \(.returnHosts(gone)), and check that \(directories.joined(separator: " or ")) is mounted \
        there; if the data is lost, \(rescue.remedy())\(empty)
        """
      )
    )
  }

  static func lostInitialMembers(_ lost: [String], of initialMembers: [String], on host: String)
    -> Failure
  {
    Failure(
      .state,
      host: host,
      "etcd cannot start without \(lost.joined(separator: ", "))",
      why:
        """
        an interrupted run has started to bootstrap a cluster of \
        \(initialMembers.joined(separator: ", "))
        """,
      remedy: startOthers
    )
  }

  static func allMoved(_ hosts: [String]) -> Failure {
    Failure(
      .state,
      "the etcd members cannot get new addresses all at once",
      why: "they find each other at their previous addresses: \(hosts.joined(separator: ", "))",
      remedy: Remedy(
        """
        keep the previous address of one host, also in the spec, until `kubewright up` is done; only \
        if all previous addresses are gone, run \(.restoreFrom(hosts[0])), which continues with the \
        data of that host
        """
      )
    )
  }

  static func notMember(_ host: String, _ members: [EtcdMember], isStale: Bool) -> Failure {
    let names = members.map(\.name).joined(separator: ", ")
    return Failure(
      .state,
      host: host,
      "holds etcd's data, but is not a member (members: \(names))",
      why: "it was removed from etcd, or had another address before",
      remedy: isStale ? resetMember(host) : "run \(.restoreFrom(host)), which keeps the data"
    )
  }

  static func noQuorum(of voters: [String], healthy: [String], _ rescue: EtcdRecoverySources)
    -> Failure
  {
    Failure(
      .state,
      "etcd has lost its quorum, so no host can join or leave: "
        + "\(voters.count - healthy.count) of \(voters.count) members are not healthy, "
        + "or not in the spec",
      why: "members: \(TerminalText.escape(voters.joined(separator: ", "))); "
        + "healthy: \(healthy.isEmpty ? "none" : healthy.joined(separator: ", "))",
      remedy: regainQuorum(rescue)
    )
  }

  static func cannotJoin(_ host: String, _ rescue: EtcdRecoverySources) -> Failure {
    Failure(.state, host: host, "cannot join \(silent)", remedy: regainQuorum(rescue))
  }

  static func cannotLeave(_ host: String, _ all: [String]) -> Failure {
    Failure(.state, host: host, "cannot leave \(silent)", remedy: returning(all))
  }

  static func runsWithoutData(_ host: String) -> Failure {
    Failure(
      .state,
      host: host,
      "its etcd still runs, but its data is gone",
      remedy: resetMember(host)
    )
  }

  package static func resetMember(_ host: String) -> Remedy {
    "run \(.resetHost(host)), then `kubewright up`: the member rejoins without data"
  }

  /// The remedy for hosts whose members must start before they can be removed.
  static func returning(_ hosts: [String]) -> Remedy {
    "\(.giveEtcdRole(hosts)) in the spec and \(repair); then remove the role"
  }

  private static func regainQuorum(_ rescue: EtcdRecoverySources) -> Remedy {
    "\(startOthers)\n  if most members are permanently lost, \(rescue.remedy())"
  }

  private static let silent = "etcd, which has lost its quorum: no member answers"
  /// Certificates may have expired, which `up` repairs only if the membership does not change.
  private static let repair = "run `kubewright up`, which starts etcd and renews its certificates"
  private static let startOthers: Remedy =
    "\(.restorePreviousRoles) and \(repair); then change the roles"
}
