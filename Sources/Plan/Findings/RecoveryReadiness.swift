// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec

/// Describes what would survive the loss of a cluster's hosts or of the operator's machine.
///
/// It is advice, and never a finding.
package struct RecoveryReadiness: Sendable, Equatable {
  /// When something last happened.
  package enum LastEvent: Sendable, Equatable {
    case unknown
    case never
    /// In seconds since 1970, by this machine's clock.
    case at(Int64)

    /// For JSON and metrics: 0 for never, and nil if it is unknown.
    package var seconds: Int64? {
      switch self {
      case .unknown: nil
      case .never: 0
      case .at(let seconds): seconds
      }
    }
  }

  /// Where the current credentials are, as far as the state directory knows.
  package enum Keys: String, Sendable {
    case notHere = "not-here"
    case onlyHere = "only-here"
    case inBackup = "in-backup"
    case shared
  }

  package let snapshot: LastEvent
  package let offHosts: LastEvent
  /// Whether the newest off-host copy includes the credentials; nil if no copy is known.
  package let copyHasKeys: Bool?
  /// When the last backup was made.
  ///
  /// Without a record it is `unknown`, not `never`: backups by other machines or earlier Kubewright
  /// versions are not recorded here.
  package let backup: LastEvent
  package let keys: Keys
  private let hasCopyCommand: Bool
  private let folder: String
  private let now: Int64

  /// `folder` is the state directory, the source of `backupTime` and `keys`.
  package init(
    _ hosts: [HostEvidence],
    hasCopyCommand: Bool,
    backupTime: Int64?,
    keys: Keys,
    folder: String,
    now: Int64
  ) {
    let members: [HostEvidence] = hosts.filter { $0.spec.roles.contains(.etcd) }
    var snapshots: [Int64] = []
    var copies: [(time: Int64, hasKeys: Bool)] = []
    for sample in members.compactMap(\.sample) {
      if let time = sample.snapshotTime, time > 0 {
        snapshots.append(Int64(time - sample.clockSkew))
      }
      if let last = sample.lastCopy, last.time > 0 {
        copies.append((Int64(last.time - sample.clockSkew), last.hasKeys))
      }
    }
    let absent: LastEvent = members.contains { $0.sample == nil } ? .unknown : .never
    // The scripts of earlier Kubewright versions leave no marker when they copy a snapshot.
    let mayBeOld: Bool = members.contains {
      $0.sample?.snapshot != nil && $0.sample?.lastCopy == nil
    }
    let unmarked: LastEvent = hasCopyCommand && mayBeOld ? .unknown : absent
    let newest: (time: Int64, hasKeys: Bool)? = copies.max { $0.time < $1.time }
    snapshot = snapshots.max().map(LastEvent.at) ?? absent
    offHosts = newest.map { LastEvent.at($0.time) } ?? unmarked
    copyHasKeys = newest?.hasKeys
    backup = backupTime.map(LastEvent.at) ?? .unknown
    self.hasCopyCommand = hasCopyCommand
    self.keys = keys
    self.folder = folder
    self.now = now
  }

  /// A one-line, human-readable summary.
  package var text: String {
    let content: String = copyHasKeys.map { $0 ? ", with keys" : ", without keys" } ?? ""
    let outlook: String =
      switch (offHosts, hasCopyCommand) {
      case (.never, true): ", so try `kubewright etcd snapshot`"
      case (.at, false): ", and the spec makes no more"
      default: ""
      }
    let place: String =
      switch keys {
      case .notHere: "not in \(folder)"
      case .onlyHere: "known only in \(folder), so run `kubewright backup`"
      case .inBackup: "also in that backup, so keep it on another machine"
      case .shared: "also on the hosts, encrypted"
      }
    return "Snapshot: \(age(snapshot)). Copy off the hosts: \(age(offHosts))\(content)\(outlook). "
      + "Backup: \(backup == .unknown ? "none known" : age(backup)). Keys: \(place)."
  }

  private func age(_ moment: LastEvent) -> String {
    switch moment {
    case .unknown: "unknown"
    case .never: "none"
    case .at(let time): "\(HostSnapshot.age(Int(clamping: now - min(max(0, time), now)))) old"
    }
  }
}

extension RecoveryReadiness: Encodable {
  private enum CodingKeys: String, CodingKey {
    case snapshotTime, copyTime, copyHasKeys, backupTime, keys
  }

  package func encode(to encoder: any Encoder) throws {
    var fields: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
    try fields.encodeIfPresent(snapshot.seconds, forKey: .snapshotTime)
    try fields.encodeIfPresent(offHosts.seconds, forKey: .copyTime)
    try fields.encodeIfPresent(copyHasKeys, forKey: .copyHasKeys)
    try fields.encodeIfPresent(backup.seconds, forKey: .backupTime)
    try fields.encode(keys.rawValue, forKey: .keys)
  }
}
