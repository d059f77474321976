// SPDX-License-Identifier: Apache-2.0

package import Values

/// The copies from which etcd's data can come back when it has no quorum.
struct EtcdRescue: Sendable {
  private let holders: [String]
  private let snapshot: String?

  init(_ found: EtcdObservation) {
    (holders, snapshot) = (found.holders.sorted(), found.snapshotAdvice)
  }

  /// Whether no host has a copy that `reset` would delete.
  var isEmpty: Bool { holders.isEmpty && snapshot == nil }

  /// Returns the ways to restore, the newest data first, without the member on a `damaged` host.
  func remedy(damaged: String? = nil) -> Remedy {
    var way: Remedy = "run \(.restoreBackup)"
    if let snapshot { way = "\(snapshot); or \(way)" }
    guard let holder = holders.first(where: { $0 != damaged }) else { return way }
    return "continue with the data of one member: \(.restoreFrom(holder)); or \(way)"
  }
}

extension EtcdPlan {
  /// Returns what to do if the member on `host` does not start because of its data.
  ///
  /// A reset also deletes the host's snapshots, so it needs a quorum of other members.
  package func remedy(forDamageOn host: String) -> Remedy {
    let others = present.count { $0 != host && !unhealthy.contains($0) }
    let way =
      Quorum(of: present.count + absent.count).isReached(by: others)
      ? EtcdRefusal.resetMember(host) : rescue.remedy(damaged: host)
    return "if etcd panics or reports corruption, its database is damaged: \(way)"
  }
}
