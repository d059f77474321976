// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Components
import Planner

/// The number of open API watches before the API servers restart.
package enum WatchBaseline: Sendable, Equatable {
  case uncounted
  case counted(OpenWatches)
  case unknown

  enum Phase: Sendable, Equatable {
    /// Count the watches before the step, because it may close them.
    case count
    /// Discard the count, because the step may add watches that would hide missing ones.
    case discard
    case keep
  }

  /// Samples the watch count until two consecutive samples agree.
  ///
  /// Clients replace their watches every few minutes. A count at that moment is too low, and would
  /// be reached while a client is still missing.
  static func settled(_ sample: () async throws -> OpenWatches?) async throws -> WatchBaseline {
    var last: OpenWatches?
    for _ in 1...4 {
      guard let next = try await sample() else { continue }
      if next == last { return .counted(next) }
      last = next
    }
    return .unknown
  }

  static func phase(before step: Step, servers: [String]) -> Phase {
    switch step.action {
    case .change where step.stage == .etcd || step.stage == .controlPlane: .count
    case .change where step.stage == .workers: .discard
    case .drain, .reboot: step.hosts.contains { servers.contains($0) } ? .count : .keep
    default: .keep
    }
  }
}

/// Decides from a series of samples whether all API clients have reconnected.
///
/// All watches must be open, and stay open until the controller manager and the scheduler have
/// renewed their leader leases. A single sample could count a watch that the server is about to
/// reject as too old.
struct ClientReconnectDetector {
  static let leaders = ["kube-controller-manager", "kube-scheduler"]

  /// The longest delay between a client's retries.
  ///
  /// Source: the backoff in reflector.go of client-go.
  static let backoff = Duration.seconds(60)

  /// The longest time that a client needs to reconnect after an API server has started.
  ///
  /// A client backs off a second time if the new server rejects its watch as too old.
  static let longestPause: Duration = backoff * 2

  /// How long drains wait for clients to reconnect, counted from the start of the API servers.
  ///
  /// It is `longestPause` while a watch is missing.
  private(set) var limit = Self.backoff

  private let baseline: OpenWatches
  /// The renewal times of the leader leases when the watch count first matched the baseline.
  private var first: [String: String] = [:]

  init(baseline: OpenWatches) { self.baseline = baseline }

  /// Takes a sample, and returns the reason to wait; nil if there is none.
  mutating func add(_ watches: OpenWatches?, renewals: [String: String]) -> String? {
    var reason: String? = "an API server does not report its watches"
    if let watches { reason = watches.difference(from: baseline) }
    if let watches, watches != baseline {
      limit = watches.isBelow(baseline) ? Self.longestPause : Self.backoff
    }
    guard reason == nil else {
      first = [:]
      return reason
    }
    first.merge(renewals) { earlier, _ in earlier }
    for name in Self.leaders where renewals[name] == nil || renewals[name] == first[name] {
      return "\(name) has not renewed its lease"
    }
    return nil
  }
}
