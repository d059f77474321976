// SPDX-License-Identifier: Apache-2.0

import Values

/// A unit's configuration hash, plus the records that certificate renewals have appended to it.
///
/// A renewal knows only the credentials of a unit, so it cannot compute a new hash. Instead, it
/// records the fingerprints that the credentials had when the hash was computed. A later run
/// recomputes the hash with those to see whether any other file has changed. The text is
/// `STAMP[+FILE:FINGERPRINT]...[+pending]`, where `FILE` is a digest of the file's id.
package struct UnitConfigHash: Sendable, Equatable {
  private static let unknown = "unknown"
  private static let pending = "pending"

  /// The configuration hash of the last start by `up`; nil if an interrupted run has removed it.
  let start: String?
  private var originals: [String: Digest] = [:]
  /// Whether the unit has yet to restart for new credentials.
  package var isPending = false

  /// `text` is nil if the host has no configuration hash.
  package init(_ text: String?) {
    let words = (text ?? "").split(separator: "+").map(String.init)
    start = words.first == Self.unknown ? nil : words.first
    isPending = words.dropFirst().contains(Self.pending)
    for parts in words.dropFirst().map({ $0.split(separator: ":") }) where parts.count == 2 {
      originals[String(parts[0])] = Digest(hex: String(parts[1]))
    }
  }

  var text: String {
    let notes = originals.map { "\($0.key):\($0.value.hex)" }.sorted()
    return ([start ?? Self.unknown] + notes + (isPending ? [Self.pending] : []))
      .joined(separator: "+")
  }

  /// Records the host's current version of a file, unless an earlier renewal has done so.
  package mutating func noteOriginal(of file: File, _ observed: Observation?) {
    guard original(of: file.id) == nil,
      let content = observed?["sha256"].flatMap({ Digest(hex: $0) })
    else { return }
    originals[Self.key(file.id)] = file.fingerprint(withContent: content)
  }

  /// Returns the fingerprints of `ids` as they were before all renewals.
  func beforeRenewals(_ fingerprints: [ResourceID: Digest], of ids: [ResourceID]) -> [ResourceID:
    Digest]
  {
    guard !originals.isEmpty else { return fingerprints }
    return ids.reduce(into: [:]) { $0[$1] = original(of: $1) ?? fingerprints[$1] }
  }

  private func original(of id: ResourceID) -> Digest? { originals[Self.key(id)] }
  private static func key(_ id: ResourceID) -> String { Digest(of: id.description).short }
}

extension ApplyRequest {
  /// The configuration hashes to store while the units' files are changing; nil deletes a hash.
  ///
  /// The script sets them before the first step, so that the next run restarts the units if this
  /// one is interrupted.
  package var interimConfigHashes: [(unit: ResourceID, configHash: String?)] {
    let changed = Set(changes.map(\.id))
    let updated = Set(changes.filter { $0.action == .update }.map(\.id))
    var renewed: Set<ResourceID> = []
    for case .file(let file) in desired where file.isCredential && updated.contains(file.id) {
      renewed.insert(file.id)
    }
    return desired.compactMap { resource in
      guard case .unit(let unit) = resource else { return nil }
      let isRestarted = changes.contains { $0.id == unit.id && $0.action == .restart }
      let restarts =
        unit.restartsFor.contains(where: changed.contains)
        || isRestarted && unit.restartsWith.map(changed.contains) == true
      var configHash = unit.renewedConfigHash ?? UnitConfigHash(nil)
      guard restarts || configHash.start != nil && unit.follows.contains(where: changed.contains)
      else { return nil }
      // `up` also renews certificates. Mark such restarts as pending too, so that a renewal run by
      // a timer can finish them if `up` is interrupted.
      let isRenewed =
        unit.renewedConfigHash != nil || isRestarted && !renewed.isDisjoint(with: unit.dependsOn)
      configHash.isPending = configHash.isPending || restarts
      return (unit.id, isRenewed ? configHash.text : nil)
    }
  }
}
