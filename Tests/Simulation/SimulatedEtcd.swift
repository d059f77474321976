// SPDX-License-Identifier: Apache-2.0

import Components
import Values

/// An etcd cluster: its members, and how many writes it has acknowledged.
struct SimulatedEtcd: Equatable {
  /// What a member keeps on its disk.
  struct Data: Equatable {
    var cluster: Int
    var member: Int
    /// The last write that it has.
    var index: Int
    /// Whether a peer has told the host that a restore has replaced the cluster.
    var isMarkedReplaced = false
  }

  struct Member: Equatable {
    var id: Int
    var name: String
    /// `https://10.0.0.1:2380`.
    var peerURL: String
    var isLearner: Bool

    var address: String { String(Substring(peerURL.utf8.dropFirst(8).dropLast(5))) }

    var json: JSONValue {
      [
        "ID": .string(String(id)), "name": .string(name), "peerURLs": [.string(peerURL)],
        "isLearner": .bool(isLearner),
      ]
    }
  }

  let id: String
  /// The IDs of replaced clusters, which members store as keys.
  var announced: Set<String> = []
  /// The hosts that took part in the restore that made it, with the cluster that each had; else -1.
  var tookOver: [String: Int] = [:]
  var members: [Member]
  private var lastID: Int
  /// Members that have data, or had it.
  var started: Set<Int> = []
  var acknowledged = 0
  /// Objects of the Kubernetes API, by path.
  var objects: [String: JSONValue] = [:]
  /// What server-side apply has sent for each.
  var applied: [String: JSONValue] = [:]
  var pods: [SimulatedPod] = []
  /// How many of them may be unavailable; nil without a disruption budget.
  var budget: Int?
  /// The name of the key that encrypts each secret.
  var secrets: [String: String] = [:]
  /// Whether disks were lost that the majority needed, so that nobody can recover the data.
  var isDestroyed = false
  /// Whether a restore has replaced the cluster by a new one.
  var isReplaced = false
  /// The stamp of the restore that has made it.
  var stamp: String?
  /// The clusters that it has replaced.
  var predecessors: [Int] = []
  /// Writes that can be found again.
  var marks: Set<Int> = []

  var isGone: Bool { isDestroyed || isReplaced }

  var voters: [Member] { members.filter { !$0.isLearner } }
  var majority: Int { voters.count / 2 + 1 }

  /// The members of each cluster have IDs of their own, as with etcd's hashes of address and token.
  init(bootstrapping: String, token: String, number: Int) {
    let base = number * 100
    members = bootstrapping.split(separator: ",").enumerated().map { index, pair in
      let parts = pair.split(separator: "=", maxSplits: 1).map(String.init)
      return Member(id: base + index + 1, name: parts[0], peerURL: parts[1], isLearner: false)
    }
    id = EtcdIdentity.id(of: members.map(\.peerURL), token: token)
    lastID = base + members.count
  }

  /// Returns a cluster of one new member with the same data.
  func restored(name: String, url: String, token: String, number: Int) -> Self {
    var etcd = Self(bootstrapping: "\(name)=\(url)", token: token, number: number)
    etcd.started = [etcd.lastID]
    etcd.acknowledged = acknowledged
    etcd.objects = objects
    etcd.applied = applied
    etcd.pods = pods
    etcd.budget = budget
    etcd.secrets = secrets
    etcd.marks = marks
    etcd.announced = announced
    return etcd
  }

  mutating func add(peerURL: String, isLearner: Bool) {
    lastID += 1
    members.append(Member(id: lastID, name: "", peerURL: peerURL, isLearner: isLearner))
  }
}
