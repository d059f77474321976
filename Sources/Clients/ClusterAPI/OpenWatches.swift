// SPDX-License-Identifier: Apache-2.0

import Values

/// The number of open watches on the API servers, for the resources involved in rescheduling pods.
///
/// A client-go reflector holds one watch while it is connected and none during its backoff, so a
/// lower count means that some client has not reconnected.
package struct OpenWatches: Sendable, Equatable {
  private var counts: [String: Int] = [:]

  private static let resources = [
    "endpoints", "endpointslices", "services", "pods", "nodes", "replicasets", "statefulsets",
    "poddisruptionbudgets",
  ]

  /// Reads the metrics of each server; nil unless all of them report watches.
  package init?(metrics servers: [[String]]) {
    guard !servers.isEmpty else { return nil }
    for lines in servers {
      var hasWatches = false
      for line in lines {
        let words = line.split(whereSeparator: { "{,} ".contains($0) }).map { String($0) }
        guard words.contains("verb=\"WATCH\""),
          let resource = Self.resources.first(where: { words.contains("resource=\"\($0)\"") })
        else { continue }
        guard let last = words.last, let count = Int(last), (0..<1_000_000).contains(count) else {
          return nil
        }
        // A gauge's series remains after the last watch closes.
        guard count > 0 else { continue }
        // Count both kinds together: an API server itself watches either Endpoints or
        // EndpointSlices, and an upgrade can change which.
        counts[resource == "endpointslices" ? "endpoints" : resource, default: 0] += count
        hasWatches = true
      }
      guard hasWatches else { return nil }
    }
  }

  /// Whether some client that had a watch in `previous` has none.
  package func isBelow(_ previous: OpenWatches) -> Bool {
    previous.counts.contains { counts[$0.key, default: 0] < $0.value }
  }

  /// Describes the first count that differs; nil if none does.
  ///
  /// A higher count differs too, because new watches could hide missing ones.
  package func difference(from previous: OpenWatches) -> String? {
    for resource in Self.resources {
      let now = counts[resource] ?? 0
      let before = previous.counts[resource] ?? 0
      if now != before { return "\(now) watches of \(resource) instead of \(before)" }
    }
    return nil
  }
}
