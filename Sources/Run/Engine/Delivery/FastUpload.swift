// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Resources
import Spec
import Transport
import Values

/// Uploads binaries uncompressed if that is faster than compressing and relaying them.
///
/// The upload of a host's largest binary doubles as the speed test, and is cancelled if it is too
/// slow. On a fast link the test costs nothing. On a slow link it wastes half a second and the 2
/// MiB in ssh's buffer.
struct FastUpload: Sendable {
  let fleet: Fleet
  let store: ArtifactStore
  let events: EventSink

  /// The largest number of hosts for which fast uploads are tried.
  ///
  /// Hosts share this machine's link and are measured one at a time, so more would take too long.
  private static let hostLimit = 8
  /// Bytes per second: about the speed of gzip and gunzip, and of a relay on a 1 Gbit/s link.
  private static let packingSpeed = 40e6
  private static let relaySpeed = 125e6
  /// The seconds that a session may need to start.
  private static let headStart = 0.5

  /// Returns the binaries that have arrived.
  /// - Throws: `Failures` if an upload fails.
  func send(_ wanted: BinaryDelivery.Binaries) async throws -> BinaryDelivery.Binaries {
    guard wanted.count <= Self.hostLimit else { return [:] }
    let speed = Self.neededSpeed(for: Array(wanted.values.joined()))
    let meter = TransferMeter(.upload, wanted.mapValues(\.size), events: events)
    var rest: BinaryDelivery.Binaries = [:]
    for member in fleet.members where member.spec.ssh != nil {
      let host = member.spec.name
      let binaries = wanted[host, default: []].sorted { $0.size > $1.size }
      guard let largest = binaries.first, largest.size > PackedFile.pieceSize else { continue }
      let arrived = try await fleet.all(of: [host]) { member -> Bool in
        let pieces = try await PackedUpload.pieces(on: member)
        // If an earlier run left chunks on the host, let `PackedUpload` resume that upload.
        if binaries.contains(where: { pieces.containsAny(of: $0.digest) }) { return false }
        return try await Self.send(largest, to: member, atLeast: speed)
      }
      guard arrived[host] == true else { break }
      await meter.finish(largest.size, of: host)
      await events(.uploadDone(host: host, name: largest.uploadName))
      rest[host] = Array(binaries.dropFirst())
    }
    let upload = PackedUpload(store: store, meter: meter, events: events)
    _ = try await fleet.all(of: Array(rest.keys)) { [rest] member in
      try await upload.send(rest[member.spec.name] ?? [], to: member, packingAbove: .max)
    }
    return wanted.filter { rest[$0.key] != nil }
  }

  /// Returns the speed, in bytes per second, at which all uploads take as long as compressing and
  /// relaying would.
  private static func neededSpeed(for binaries: [Binary]) -> Double {
    var seen: Set<Digest> = []
    let distinct: [Binary] = binaries.filter { seen.insert($0.digest).inserted }
    let share = Double(distinct.size) / Double(max(1, binaries.size))
    let packing: Double = share / packingSpeed
    let copying: Double = (1 - share) / relaySpeed
    return 1 / (packing + copying)
  }

  /// Returns whether the binary has arrived.
  private static func send(_ binary: Binary, to member: Fleet.Member, atLeast speed: Double)
    async throws -> Bool
  {
    let (delays, delay) = AsyncStream<Void>.makeStream()
    let begin = Time.now
    return try await withThrowingTaskGroup(of: Bool.self) { group in
      defer { group.cancelAll() }
      group.addTask {
        do {
          try await member.transport.upload(
            file: binary.source,
            to: HostScript.cachePath(binary.digest),
            digest: binary.digest,
            mode: 0o600
          ) { sent in
            let due = Duration.seconds(Self.headStart + Double(sent) / speed)
            // Do not cancel after the last byte: the host is only verifying the file by then.
            if sent < binary.size, Time.now - begin > due { delay.finish() }
          }
          return true
        } catch let failure as Failure where failure.kind != .unreachable {
          // Fall back to `PackedUpload`, which reports the error if it persists.
          return false
        }
      }
      group.addTask {
        for await _ in delays {}
        try Task.checkCancellation()
        return false
      }
      return try await group.next() ?? false
    }
  }
}
