// SPDX-License-Identifier: Apache-2.0

import Values

/// The copies that etcd's data can be restored from after a loss of quorum.
struct EtcdRecoverySources: Sendable {
  private let holders: [String]
  private let snapshot: String?

  init(_ found: EtcdObservation) {
    holders = found.holders.sorted()
    snapshot = found.snapshotAdvice
  }

  /// Whether no host has a copy that `reset` would delete.
  var isEmpty: Bool { holders.isEmpty && snapshot == nil }

  /// Returns the ways to restore; members usually have newer data than snapshots.
  func remedy() -> Remedy {
    var remedy: Remedy = "run \(.restoreBackup)"
    if let snapshot { remedy = "\(snapshot); or \(remedy)" }
    guard let holder = holders.first else { return remedy }
    return
      """
      continue with the data of one member: \(.restoreFrom(holder)); or \(remedy) (`kubewright \
      status` shows which is newest)
      """
  }
}
