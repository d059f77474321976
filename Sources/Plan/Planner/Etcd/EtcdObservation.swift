// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
import Spec

/// The observed state of etcd and its hosts, by host name.
package struct EtcdObservation: Sendable {
  package var record = EtcdRecord()
  /// Whether the state directory's keys come from a directory in another place.
  package var hasCopiedKeys: Bool = false
  /// Whether each host has a member's data; hosts that do not answer are missing.
  package var hasData: [String: Bool] = [:]
  /// The servers that the run leaves out.
  package var outage = Outage()
  package var disks: [String: EtcdDisk] = [:]
  /// How to restore the newest snapshot; nil if the hosts have none.
  package var snapshotAdvice: String?
  /// Whether any host belongs to this cluster already.
  package var isInstalled = false
  /// Hosts that had another address when `up` last ran.
  package var moved: Set<String> = []
  /// The member list of the current cluster; empty if no member answers.
  package var members: [EtcdMember] = []
  /// Hosts whose members are healthy, or would be if no alarm were raised.
  package var healthy: Set<String> = []
  /// The IDs of the members that are connected to the cluster; nil if that is not known.
  package var connected: Set<String>?
  package var leader: String?
  /// Whether etcd accepts no writes, because its database is full.
  package var isFull = false
  /// Whether etcd accepts no writes, because it has the alarm CORRUPT.
  package var isCorrupt: Bool = false

  package init() {}

  package var clusters: EtcdClusters { EtcdClusters(disks, recorded: record.identity) }

  /// The hosts that have data of the current cluster.
  package var holders: Set<String> {
    Set(hasData.filter(\.value).keys).subtracting(clusters.strays.keys)
  }
}

/// An entry of etcd's member list.
package struct EtcdMember: Sendable, Equatable {
  /// A number in decimal digits.
  package var id: String
  /// Empty until the member has started for the first time.
  package var name: String
  package var peerURLs: [String]
  package var isLearner: Bool

  package init(id: String, name: String, peerURLs: [String], isLearner: Bool = false) {
    self.id = id
    self.name = name
    self.peerURLs = peerURLs
    self.isLearner = isLearner
  }

  func isOn(_ host: HostSpec) -> Bool { peerURLs.contains(Etcd.peerURL(of: host)) }
}

/// etcd's quorum rule: more than half of the voting members must be working.
package struct Quorum: Sendable {
  private let voters: Int

  package init(of voters: Int) { self.voters = voters }

  package func isReached(by members: Int) -> Bool { members > voters / 2 }

  /// Whether etcd tolerates the failure of one member.
  package var survivesOne: Bool { isReached(by: voters - 1) }
}

extension HostFacts {
  /// Whether the host has an etcd member's data.
  package var holdsEtcdData: Bool { paths.contains("/var/lib/etcd/member") || etcdData != nil }
}
