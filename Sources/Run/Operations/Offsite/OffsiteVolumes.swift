// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import PKI
import Planner
import Spec
import Values

/// Chooses among the copies of volumes that workers have sent.
///
/// A worker can write anything into its own part, so only the part's name says where a copy is from.
struct OffsiteVolumes: Sendable {
  struct Found: Sendable {
    let host: String
    let snapshot: Restic.Snapshot
    /// nil if the worker no longer lists the volume.
    var path: String?

    var claim: String { TerminalText.escape(snapshot.tags["claim"] ?? "") }
    var namespace: Substring { claim.prefix { $0 != "/" } }
  }

  /// Why the user must choose a time: the newest copies may not be the wanted ones.
  struct Doubt: Sendable {
    let what: String
    /// The last time whose copies are beyond this doubt.
    let before: Timestamp
  }

  typealias Listed = (name: String, isBound: Bool, path: String)

  private struct Part: Sendable {
    /// The newest first.
    var copies: [Found] = []
    /// The paths of all its volumes.
    var paths: [String] = []
    /// When its last complete set of copies was made.
    var time: Timestamp?
  }

  let reader: OffsiteReader
  let key: OffsiteKey

  /// restic needs up to 60 MB to check a password.
  private static let width: Int = 3
  private static let longestList: Int = 4 << 20

  /// Returns the newest copy of each volume that one of these workers had when it sent its last.
  func all(on hosts: [String]) async throws -> BackupVolumes {
    let parts: [(host: String, part: Part)] = try await read(hosts, withPaths: true)
    let wanted: [[Found]] = parts.map { $0.part.copies.filter { $0.path != nil } }
    // A pod's volumes are on one host, and its claims in one namespace.
    let related: [[Found]] = wanted.flatMap { Dictionary(grouping: $0, by: \.namespace).values }
    let doubts: [Doubt] = related.compactMap { Self.doubt(about: $0, by: "volume") }
    if reader.source.limit == nil, let doubt = doubts.min(by: { $0.before < $1.before }) {
      throw Failure(
        .invalidInput,
        doubt.what,
        why: doubts.count == 1
          ? nil : doubts.map(\.what).filter { $0 != doubt.what }.sorted().joined(separator: "\n"),
        remedy:
          "restore the whole cluster from \(reader.source)@\(doubt.before); or restore the newest "
          + "copies with @\(Timestamp.now()), and then these claims with `kubewright volume`"
      )
    }
    let chosen: [Found] = wanted.flatMap { Self.newest(of: $0, by: "volume") }
    return backup(of: chosen, paths: Dictionary(parts.map { ($0.host, $0.part.paths) }) { $1 })
  }

  /// Returns the newest copy of each claim.
  ///
  /// The `others` count only if the last set of copies from the `origins` lacks a claim.
  func copies(of claims: [String], from origins: [String], or others: [String]) async throws
    -> BackupVolumes
  {
    await reader.events(.phase("read the repository"))
    var parts: [Part] = try await read(origins, withPaths: false).map(\.part)
    let current: [String] = parts.flatMap { part in
      part.copies.filter { $0.snapshot.time == part.time }.compactMap { $0.snapshot.tags["claim"] }
    }
    if !claims.allSatisfy(current.contains) {
      parts += try await read(others.filter { !origins.contains($0) }, withPaths: false).map(\.part)
    }
    guard parts.contains(where: { $0.time != nil }) else {
      throw Failure(
        .invalidInput,
        "\(reader.source) has no copies of this cluster's workers",
        remedy: "name it exactly as offsite.repository does, with a later time or none"
      )
    }
    let all: [Found] = parts.flatMap(\.copies).filter {
      claims.contains($0.snapshot.tags["claim"] ?? "")
    }
    if reader.source.limit == nil, let doubt = Self.doubt(about: all, by: "claim") {
      throw Failure(
        .invalidInput,
        doubt.what,
        remedy:
          "use --from \(reader.source)@\(doubt.before); for the newest copies, @\(Timestamp.now())"
      )
    }
    return backup(of: Self.newest(of: all, by: "claim"), paths: [:])
  }

  /// `tag` says which copies are of the same data.
  static func doubt(about copies: [Found], by tag: String) -> Doubt? {
    let chosen: [Found] = newest(of: copies, by: tag)
    for last in chosen {
      let own: [Restic.Snapshot] = copies.map(\.snapshot)
        .filter { $0.tags[tag] == last.snapshot.tags[tag] }.sorted { $0.time > $1.time }
      guard let start = own.firstIndex(where: { $0.tags["origin"] != "same" }),
        own[start].tags["origin"] == "new", let before = own.dropFirst(start + 1).first
      else { continue }
      return Doubt(
        what:
          "the copies of \(last.claim) since \(own[start].time) are of a new directory, which may have begun empty",
        before: before.time
      )
    }
    guard let first = chosen.first, let oldest = chosen.last,
      first.snapshot.time != oldest.snapshot.time
    else { return nil }
    return Doubt(
      what: "the newest copy of \(oldest.claim) is older than that of \(first.claim)",
      before: oldest.snapshot.time
    )
  }

  static func newest(of copies: [Found], by tag: String) -> [Found] {
    var seen: Set<String?> = [nil]
    return copies.sorted { $0.snapshot.time > $1.snapshot.time }
      .filter { seen.insert($0.snapshot.tags[tag]).inserted }
  }

  /// Reads the lines `VOLUME CLAIM PATH`, in which the claim is `-` unless the volume is bound.
  static func volumes(in list: String) -> [Listed] {
    list.split(separator: "\n").compactMap { (line: Substring) -> Listed? in
      let words: [String] = line.split(separator: " ", maxSplits: 2).map(String.init)
      return words.count == 3 ? (words[0], words[1] != "-", words[2]) : nil
    }
  }

  private func restic(_ host: String) -> Restic {
    reader.restic(.volumes(host: host), key.password(of: .volumes(host: host)))
  }

  private func read(_ hosts: [String], withPaths: Bool) async throws -> [(host: String, part: Part)]
  {
    try await withThrowingTaskGroup(of: (host: String, part: Part).self) { group in
      var parts: [(host: String, part: Part)] = []
      for (index, host) in hosts.distinct.enumerated() {
        if index >= Self.width, let done = try await group.next() { parts.append(done) }
        group.addTask { (host, try await read(host, withPaths: withPaths)) }
      }
      for try await done in group { parts.append(done) }
      return parts.sorted { $0.host < $1.host }
    }
  }

  private func read(_ host: String, withPaths: Bool) async throws -> Part {
    let all: [Restic.Snapshot] = try await restic(host).snapshots().filter {
      reader.source.includes($0.time)
    }
    let lists: [Restic.Snapshot] = all.filter { $0.file == "/volumes.txt" }
    // An interrupted run may have sent a database without its log.
    let complete: Set<Timestamp> = Set(lists.map(\.time))
    var bytes: [UInt8] = []
    if withPaths, let list = lists.first {
      try await restic(host).read(list) {
        bytes += $0
        guard bytes.count > Self.longestList else { return }
        throw Failure(.invalidInput, "the list of volumes from \(host) is too long")
      }
    }
    let listed: [Listed] =
      Self.volumes(in: String(decoding: bytes, as: UTF8.self))
    let paths: [String?: String] = Dictionary(listed.filter(\.isBound).map { ($0.name, $0.path) }) {
      $1
    }
    return Part(
      copies: all.filter { $0.file == "/volume.tar" && complete.contains($0.time) }.map {
        Found(host: host, snapshot: $0, path: paths[$0.tags["volume"]])
      },
      paths: listed.map(\.path),
      time: lists.first?.time
    )
  }

  private func backup(of chosen: [Found], paths: [String: [String]]) -> BackupVolumes {
    let copies: [SavedVolumes.Copy] = chosen.enumerated().map { index, found in
      let tags: [String: String] = found.snapshot.tags
      return SavedVolumes.Copy(
        number: index,
        volume: tags["volume"] ?? "",
        claim: tags["claim"] ?? "",
        host: found.host,
        node: found.host,
        path: found.path ?? "",
        size: DataSize(kibibytes: Int(tags["kib"] ?? "") ?? 0),
        time: found.snapshot.time
      )
    }
    return BackupVolumes(saved: SavedVolumes(copies: copies, paths: paths)) {
      { number, sink in
        try await restic(chosen[number].host).read(chosen[number].snapshot, sink)
      }
    }
  }
}
