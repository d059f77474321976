// SPDX-License-Identifier: Apache-2.0

/// The progress of binary transfers to hosts.
package struct TransferProgress: Sendable, Equatable {
  package enum Direction: Sendable {
    case download
    case upload
    case copy
  }

  package var direction: Direction
  package var hosts: Int
  /// The bytes transferred so far, counted at their uncompressed size.
  package var done: Int
  package var total: Int
}

/// Adds up the progress of all hosts.
actor TransferMeter {
  private let totals: [String: Int]
  private let events: EventSink
  private var progress: TransferProgress
  private var counts: [String: (finished: Int, unfinished: Int)] = [:]

  init(
    _ direction: TransferProgress.Direction,
    _ totals: [String: Int],
    events: @escaping EventSink
  ) {
    self.totals = totals
    self.events = events
    let total = totals.values.reduce(0, +)
    progress = TransferProgress(direction: direction, hosts: totals.count, done: 0, total: total)
  }

  /// Moves `bytes` from the host's in-progress count to its finished count.
  func finish(_ bytes: Int, of host: String) async {
    let (finished, unfinished) = counts[host] ?? (0, 0)
    await set((finished + bytes, max(0, unfinished - bytes)), of: host)
  }

  func set(unfinished bytes: Int, of host: String) async {
    await set((counts[host]?.finished ?? 0, bytes), of: host)
  }

  /// Sets a host's count, which is untrusted and may be any number.
  private func set(_ count: (finished: Int, unfinished: Int), of host: String) async {
    let total = totals[host] ?? 0
    let before = counts[host] ?? (0, 0)
    let finished = min(total, count.finished)
    let unfinished = min(total - finished, count.unfinished)
    counts[host] = (finished, unfinished)
    progress.done += finished + unfinished - before.0 - before.1
    await events(.transferring(progress))
  }
}
