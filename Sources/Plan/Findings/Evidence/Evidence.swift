// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The state of a cluster at one time, as reported by the hosts, etcd and the API.
package struct Evidence: Sendable {
  package let cluster: ClusterSpec
  /// In the order of the spec.
  package var hosts: [HostEvidence]
  package var api = Response<APIEvidence>.unasked
  package var expiries: [Expiry] = []
  /// The digests of the service account public keys in the state directory.
  package var tokenKeys: [Digest] = []
  /// Why this machine has no state directory.
  package var missingState: Failure?
  /// Why the servers reject this machine's credentials.
  package var outdatedKeys: Failure?
  /// In the order in which they should be finished.
  package var unfinished: [UnfinishedOperation] = []
  /// The problems from a run's final comparison that still exist.
  package var leftovers: [Failure] = []
  /// The volumes of bound claims that depend on nodes.
  package var volumes: [NodeVolume] = []
  package var lostVolumes: [LostVolume] = []
  package var returnedHosts: [ReturnedHost] = []
  package var activity: Activity = .idle
  /// The hosts on which the last `up` failed; a nil entry means the cluster as a whole.
  package var unrepaired: Set<String?> = []
  /// Traffic probes, which run only if nothing else is broken.
  package var probes: [TrafficProbe] = []
  /// The checks that failed in the last `verify`.
  package var failedChecks: FailedChecks?
  /// Read only if a broken finding recommends `up`; nil if there is no plan.
  package var planned: PlannedChanges?
  /// nil if it was not read.
  package var maintenance: MaintenanceEvidence?
  /// The checks that `status` could not run, each with the reason.
  package var unchecked: [String] = []

  package init(_ cluster: ClusterSpec, hosts: [HostEvidence]) {
    self.cluster = cluster
    self.hosts = hosts
  }

  func hosts(with role: Role) -> [HostEvidence] { hosts.filter { $0.spec.roles.contains(role) } }

  /// Whether too few etcd hosts are reachable to form a quorum.
  package var reachesOnlyMinority: Bool {
    hosts(with: .etcd).count { $0.fault == nil } * 2 <= hosts(with: .etcd).count
  }

  /// The data hash that most etcd members report.
  var majorityHash: Digest? {
    let members: [HostEvidence] = hosts(with: .etcd)
    let hashes: [Digest] = members.compactMap { $0.member.value?.hash }
    return hashes.first { hash in hashes.count { $0 == hash } * 2 > members.count }
  }

  /// Whether any etcd member, other than the member on `host`, has a leader.
  func hasQuorum(without host: String? = nil) -> Bool {
    hosts.contains { $0.name != host && $0.strayData == nil && $0.member.value?.hasLeader == true }
  }
}

package enum Response<Value: Sendable>: Sendable {
  case unasked
  case failed(Failure)
  case given(Value)

  package var value: Value? { if case .given(let value) = self { value } else { nil } }

  package var error: String? {
    if case .failed(let failure) = self { failure.why ?? failure.what } else { nil }
  }
}

/// The earliest expiry in a group of due certificates that share one remedy.
package struct Expiry: Sendable {
  let name: String
  let daysLeft: Int
  let isLate: Bool
  let others: Int
  let remedy: String
  /// Whether a certificate that this machine needs for etcd or the API has expired.
  package var locksOut = false

  package init(name: String, daysLeft: Int, isLate: Bool, others: Int, remedy: String) {
    self.name = name
    self.daysLeft = daysLeft
    self.isLate = isLate
    self.others = others
    self.remedy = remedy
  }
}
