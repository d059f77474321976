// SPDX-License-Identifier: Apache-2.0

package import Values

/// The volumes that a backup has: its file `volumes.json`.
package struct SavedVolumes: Sendable, Equatable, Codable {
  /// The data of one volume from one host.
  package struct Copy: Sendable, Equatable, Codable {
    /// Names its parts in the backup.
    package let number: Int
    /// The name of the PersistentVolume.
    package let volume: String
    /// `NAMESPACE/NAME`.
    package let claim: String
    package let host: String
    package let node: String
    package let path: String
    package let size: DataSize
    /// The copy has all writes from before this time.
    package let time: Timestamp

    package init(
      number: Int,
      volume: String,
      claim: String,
      host: String,
      node: String,
      path: String,
      size: DataSize,
      time: Timestamp
    ) {
      self.number = number
      self.volume = volume
      self.claim = claim
      self.host = host
      self.node = node
      self.path = path
      self.size = size
      self.time = time
    }
  }

  package var copies: [Copy] = []
  /// The paths of all volumes on each worker, also of those that have no copy.
  package var paths: [String: [String]] = [:]

  package init(copies: [Copy] = [], paths: [String: [String]] = [:]) {
    self.copies = copies
    self.paths = paths
  }

  /// Whether a volume in `path` would have the files of one of the `others`.
  package static func collides(_ path: String, with others: [String]) -> Bool {
    others.contains { $0.split(separator: "/").starts(with: path.split(separator: "/")) }
  }

  /// Returns where each copy goes, given the node name of each of today's workers.
  ///
  /// A copy returns to its host. The volumes of a lost host stay together, because one pod may use
  /// several. They go to a host on which their paths are free, and to a new one if possible. A volume
  /// with copies from several hosts has different data on each, and so never moves.
  package func placements(on nodes: [String: String]) -> [VolumePlacement] {
    let counts: [String: Int] = Dictionary(copies.map { ($0.volume, 1) }, uniquingKeysWith: +)
    var taken: [String: [String]] = paths
    var heirs: [String: String] = [:]
    for lost in Set(copies.map(\.host)).subtracting(nodes.keys).sorted() {
      let own: [String] = copies.filter { $0.host == lost && counts[$0.volume] == 1 }.map(\.path)
      func rank(_ host: String) -> (Int, Int, String) {
        (paths[host] == nil ? 0 : 1, taken[host]?.count ?? 0, host)
      }
      let free: [String] = nodes.keys.filter { host in
        let outer: [Copy] = copies.filter { (heirs[$0.host] ?? $0.host) == host }
        return !own.contains { Self.collides($0, with: taken[host] ?? []) }
          && !outer.contains { Self.collides($0.path, with: own) }
      }
      guard let heir = free.min(by: { rank($0) < rank($1) }) else { continue }
      heirs[lost] = heir
      taken[heir, default: []] += own
    }
    return copies.compactMap { copy in
      let isOnlyCopy: Bool = counts[copy.volume] == 1
      let heir: String? = isOnlyCopy ? heirs[copy.host] : nil
      guard let host = nodes[copy.host] == nil ? heir : copy.host else { return nil }
      let node: String? = isOnlyCopy && nodes[host] != copy.node ? nodes[host] : nil
      return VolumePlacement(copy: copy, host: host, newNode: node)
    }
  }
}

/// A copy of a volume, and the host that a restore puts it on.
package struct VolumePlacement: Sendable, Equatable, Codable {
  package let copy: SavedVolumes.Copy
  package let host: String
  /// The node to which the volume must be bound; nil if that stays as it was.
  package let newNode: String?
}

/// What a restore does to volumes, for its plan.
package struct VolumePlan: Sendable, Equatable {
  package var placements: [VolumePlacement] = []
  /// The numbers of the copies that replace existing data.
  package var replacing: Set<Int> = []

  package init() {}

  /// Returns a sentence for each placement, and one for the other volumes among `volumes`.
  func sentences(among volumes: [String]) -> [String] {
    let moves: [String] = placements.map { placement in
      let copy: SavedVolumes.Copy = placement.copy
      let origin: String = placement.host == copy.host ? "" : " instead of \(copy.host)"
      let title: String = "\(copy.claim) (\(copy.size)) on \(placement.host)\(origin)"
      return replacing.contains(copy.number)
        ? "\(title) goes back in time to \(copy.time); its pods restart, and its files are set aside"
        : "\(title) comes back as of \(copy.time)"
    }
    let others: [String] = Set(volumes).subtracting(placements.map(\.copy.volume)).sorted()
    guard !others.isEmpty else { return moves.isEmpty ? ["the data has none"] : moves }
    return moves + [
      "not included, so their files stay as they are, and new hosts have none: "
        + others.joined(separator: ", ")
    ]
  }
}
