// SPDX-License-Identifier: Apache-2.0

package import Components

/// Determines the current etcd cluster, and the hosts that have another cluster's data.
///
/// The hosts are the source of truth, because an operator's record may be stale. A cluster that the
/// record or any host marks as replaced is never the current cluster.
package struct EtcdClusters: Sendable {
  package let identity: EtcdIdentity
  /// The etcd cluster ID of each host whose data is not from the current cluster, by host name.
  package let strays: [String: String]
  /// The hosts with data of the current cluster.
  let holders: [String]
  /// Whether it is unknown which of two clusters is newer.
  let isGuess: Bool

  package init(_ disks: [String: EtcdDisk], recorded: EtcdIdentity) {
    let disks = disks.sorted { $0.key < $1.key }
    let replaced = Set(recorded.replaced + disks.flatMap(\.value.expected.replaced))
    func current(_ ids: [String?]) -> String? {
      ids.compactMap(\.self).first { !replaced.contains($0) }
    }
    // Only hosts with data count here. A host without data may have missed an interrupted first
    // run, so the ID that it expects may be stale.
    let claims = disks.map(\.value).filter { $0.cluster != nil }
      .compactMap { current([$0.expected.id, $0.cluster]) }
    let id =
      claims.first { $0 == recorded.id } ?? claims.first
      ?? current([recorded.id] + disks.map(\.value.expected.id))
    identity = EtcdIdentity(id: id, replaced: replaced)
    isGuess = Set(claims).count > 1
    let data = Dictionary(uniqueKeysWithValues: disks).compactMapValues(\.cluster)
    strays = data.filter { $0.value != id }
    holders = data.filter { $0.value == id }.keys.sorted()
  }

  /// Every cluster that a restore on these hosts replaces.
  package var all: [String] {
    Set(identity.replaced + strays.values + [identity.id].compactMap(\.self)).sorted()
  }

  /// Describes the cluster of each stray host: `in another cluster, ID, …`.
  package var problems: [String: String] {
    let current = holders.isEmpty ? "" : " than \(holders.joined(separator: ", "))"
    return strays.mapValues { id in
      "in another etcd cluster\(current): its data has the ID \(id)"
        + (identity.id.map { ", not \($0)" } ?? "")
        + (identity.replaced.contains(id) ? ", and has been replaced" : "")
    }
  }
}
