// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Components
import Engine
import Essentials
import Findings
import Planner
import Spec
import Transport
import Values

/// The copies of a cluster's volumes that hosts keep while a backup reads them.
struct VolumeCopies: Sendable {
  private struct Entry: Sendable {
    let copy: SavedVolumes.Copy
    /// The position of its path among those of its host.
    let index: Int
  }

  /// Why volumes with data are not among the copies.
  private(set) var failures: [Failure] = []
  private var entries: [Entry] = []
  private var hosts: [String: HostVolumes] = [:]
  private var paths: [String: [String]] = [:]
  private let run: String = UUID().uuidString
  private let events: EventSink

  private static let remedy: String =
    "fix the cause and make another backup; keep the earlier ones until then"

  /// No volumes.
  init(events: @escaping EventSink) { self.events = events }

  var saved: SavedVolumes { SavedVolumes(copies: entries.map(\.copy), paths: paths) }

  /// Copies each local volume on its host, lets `body` save the copies, and removes them.
  ///
  /// `admit` gets their size before any pod is paused. Returns why volumes were left out.
  static func with(
    _ session: ClusterSession,
    admit: (DataSize) throws -> Void,
    _ body: (inout Self) async throws -> Void
  ) async throws -> [Failure] {
    let stateReader: StateReader = session.stateReader
    let places = try VolumeHosts(stateReader)
    var copies = Self(events: session.events)
    let inventory: VolumeInventory
    do {
      inventory = try await VolumeInventory(stateReader.recordedControlPlane().clients)
    } catch let failure as Failure {
      // A backup is needed most when the cluster is broken.
      try await body(&copies)
      let what: String = "the backup has no volumes, because the API does not list them"
      return [Failure(.step, what, why: failure.why ?? failure.what, remedy: Self.remedy)]
    }
    for host in places.nodes.keys { copies.paths[host] = inventory.paths(on: host, places) }
    for claim in inventory.otherClaims {
      await copies.warn(claim, "its storage is not a directory on a node")
    }
    var wanted: [String: [NodeVolume]] = [:]
    for volume in inventory.local {
      for host in places.candidates(for: volume) { wanted[host, default: []].append(volume) }
    }
    let paths: [String: [String]] = wanted.mapValues { $0.compactMap(\.path) }
    let fleet: Fleet = stateReader.guardedFleet()
    for host in wanted.keys {
      copies.hosts[host] = fleet[host].map {
        HostVolumes($0, among: inventory.paths(on: host, places))
      }
    }
    if !wanted.isEmpty { await session.events(.phase("copy volumes")) }
    let (hosts, run): ([String: HostVolumes], String) = (copies.hosts, copies.run)
    let measured: Fleet.Outcomes<[VolumeVerdict]> = try await fleet.each(of: Array(hosts.keys)) {
      try await hosts[$0.spec.name]?.measure(paths[$0.spec.name] ?? []) ?? []
    }
    let sizes: [DataSize] = measured.values.flatMap { (try? $0.get()) ?? [] }.compactMap {
      if case .measured(let size, _) = $0 { size } else { nil }
    }
    try admit(DataSize(sum: sizes))

    let answering: [String] = hosts.keys.filter { (try? measured[$0]?.get()) != nil }
    let leases: Task<Void, any Error> = Task {
      while true {
        try await Task.sleep(for: .seconds(30))
        _ = try await fleet.each(of: answering) { await hosts[$0.spec.name]?.renew(run: run) }
      }
    }
    defer { leases.cancel() }
    let time: Timestamp = .now()
    var result: Result<Void, any Error> = .success(())
    do {
      let made: Fleet.Outcomes<[VolumeVerdict]> = try await fleet.each(of: answering) {
        try await hosts[$0.spec.name]?.copy(paths[$0.spec.name] ?? [], run: run) ?? []
      }
      let verdicts: Fleet.Outcomes<[VolumeVerdict]> = measured.merging(made) { $1 }
      for volume in inventory.local {
        await copies.add(volume, among: wanted, verdicts, places, at: time)
      }
      try await body(&copies)
    } catch {
      result = .failure(error)
      copies.entries = []
    }
    await copies.drop(on: answering, of: fleet)
    try result.get()
    return copies.failures
  }

  /// Writes the copies; if one cannot be read, it forgets that one and returns false.
  mutating func write(to writer: BackupWriter) async throws -> Bool {
    for entry in entries {
      let copy: SavedVolumes.Copy = entry.copy
      await events(.phase("save \(TerminalText.escape(copy.claim)) (\(copy.size))"))
      do {
        try await hosts[copy.host]?.send(copy: entry.index, run: run) {
          try await writer.append($0, toVolume: copy.number)
        }
      } catch let failure as Failure where failure.host != nil {
        let lost: [Entry] =
          failure.kind == .step ? [entry] : entries.filter { $0.copy.host == copy.host }
        for other in lost { fail(other.copy.claim, on: copy.host, failure.why ?? failure.what) }
        entries.removeAll { own in lost.contains { $0.copy == own.copy } }
        return false
      }
    }
    return true
  }

  private mutating func add(
    _ volume: NodeVolume,
    among wanted: [String: [NodeVolume]],
    _ verdicts: Fleet.Outcomes<[VolumeVerdict]>,
    _ places: VolumeHosts,
    at time: Timestamp
  ) async {
    let candidates: [String] = places.candidates(for: volume)
    var missing: [String] = []
    for host in candidates {
      guard let index = wanted[host]?.firstIndex(of: volume), let path = volume.path,
        let outcome = verdicts[host]
      else { continue }
      let verdict: VolumeVerdict =
        switch outcome {
        case .success(let all): all[index]
        case .failure(let failure):
          .failed(failure.why.map { "\(failure.what): \($0)" } ?? failure.what)
        }
      switch verdict {
      case .copied(let size, let pause):
        let copy = SavedVolumes.Copy(
          number: entries.count + 1,
          volume: volume.name,
          claim: volume.claim,
          host: host,
          node: places.nodes[host] ?? host,
          path: path,
          size: size,
          time: time
        )
        entries.append(Entry(copy: copy, index: index))
        guard pause > .zero else { continue }
        let length: Int = Int(pause / .milliseconds(1))
        await events(
          .note("the pods of \(TerminalText.escape(volume.claim)) paused for \(length) ms")
        )
      case .foreign(let reason): return await warn(volume.claim, reason)
      case .failed(let reason):
        let isInCopy: Bool = zip(wanted[host] ?? [], (try? outcome.get()) ?? []).contains {
          guard case .copied = $1, let outer = $0.path else { return false }
          return SavedVolumes.collides(outer, with: [path])
        }
        if isInCopy { return await warn(volume.claim, "\(reason), whose copy has its files") }
        fail(volume.claim, on: host, reason)
      case .missing, .measured: missing.append(host)
      }
    }
    guard missing == candidates, volume.expectsPath else { return }
    let path: String = TerminalText.escape(volume.path ?? "")
    let reason: String =
      candidates.isEmpty ? "its node is not a worker of the spec" : "\(path) does not exist"
    fail(volume.claim, on: candidates.count == 1 ? candidates.first : nil, reason)
  }

  private mutating func fail(_ claim: String, on host: String?, _ reason: String) {
    failures.append(
      Failure(
        .step,
        host: host,
        "the volume of \(TerminalText.escape(claim)) is not in the backup",
        why: reason,
        remedy: Self.remedy
      )
    )
  }

  private func warn(_ claim: String, _ reason: String) async {
    await events(.note("warning: \(TerminalText.escape(claim)) is not saved: \(reason)"))
  }

  /// A host that misses this removes its copies when their lease ends.
  private func drop(on names: [String], of fleet: Fleet) async {
    await Task {
      _ = try? await fleet.each(of: names) { member in
        let own: [Entry] = entries.filter { $0.copy.host == member.spec.name }
        try await hosts[member.spec.name]?.drop(run: run, saved: own.map(\.copy.path))
      }
    }.value
  }
}
