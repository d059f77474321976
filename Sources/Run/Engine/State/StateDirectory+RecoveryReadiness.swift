// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Findings
import Planner
package import Spec
import Values

/// The last backup that was made from a state directory.
///
/// It is not part of the record, because a backup must not change shared state.
private struct LastBackup: Codable {
  static let file: String = "last-backup.json"

  let time: Int64
  let keys: Digest
}

extension StateDirectory {
  /// Records that a backup contains the current keys.
  package func markBackup() throws {
    let mark = LastBackup(time: Timestamp.now().seconds, keys: try lastingKeys())
    try write(try JSONRecord.encode(mark), to: LastBackup.file)
  }

  /// Forgets the last backup, which has no data of the cluster that follows a reset.
  package func forgetBackup() {
    try? FileManager.default.removeItem(atPath: "\(path)/\(LastBackup.file)")
  }

  /// Where a copy of the current keys exists; an unreadable file counts as no copy.
  package var keyCopies: RecoveryReadiness.Keys {
    guard hasAuthorities else { return .notHere }
    // Compare digests, because the shared state on the hosts may lack the latest local changes.
    if let stored = try? shared(), stored.digest == (try? digest()) { return .shared }
    guard let mark = backupMark, mark.keys == (try? lastingKeys()) else { return .onlyHere }
    return .inBackup
  }

  /// Returns nil for EKS workers, and if there is no cluster.
  package func safety(of cluster: ClusterSpec, _ hosts: [HostEvidence]) -> RecoveryReadiness? {
    let isFormed: Bool = (try? etcd().isFormed) ?? false
    guard cluster.manages(.keys), isFormed || hosts.contains(where: \.runsKubernetes) else {
      return nil
    }
    return RecoveryReadiness(
      hosts,
      hasCopyCommand: cluster.etcd.snapshots.copy != nil || cluster.offsite != nil,
      backupTime: backupMark?.time,
      keys: keyCopies,
      folder: path,
      now: Timestamp.now().seconds
    )
  }

  private var backupMark: LastBackup? {
    do { return try JSONRecord.read("\(path)/\(LastBackup.file)") } catch { return nil }
  }

  /// Returns the digest of the keys without the leaf certificates, which `up` can issue again.
  private func lastingKeys() throws -> Digest {
    let leaves: [String] = ["certs/", "csr/", "keys/"]
    let lines: [String] = try keyLines().filter { line in !leaves.contains { line.hasPrefix($0) } }
    return Digest(of: lines.joined())
  }
}
