// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The patch releases that the service has seen, each with the time it was first seen.
///
/// Mirrors do not tell when a release was published, so its age counts from that time.
package struct PatchChoice: Sendable, Equatable, Codable {
  private var firstSeen: [String: Int64] = [:]

  package init() {}

  /// Records the `newest` release of the source, and forgets later ones, which must be withdrawn.
  package mutating func note(_ newest: KubernetesVersion, at now: Timestamp) {
    firstSeen = firstSeen.filter { seen in
      KubernetesVersion(seen.key).map { $0.minor == newest.minor && $0 <= newest } ?? false
    }
    firstSeen[newest.description] = firstSeen[newest.description] ?? now.seconds
  }

  /// Returns the newest release after `running`, of the same minor, that is `days` old.
  package func release(after running: KubernetesVersion, days: Int, at now: Timestamp)
    -> KubernetesVersion?
  {
    firstSeen.filter { now.seconds - $0.value >= Int64(days) * 86_400 }.keys
      .compactMap { KubernetesVersion($0) }.filter { $0.minor == running.minor && $0 > running }
      .max()
  }

  /// Whether a list of releases has been missing for a day, or for a whole `window`.
  package static func isOverdue(
    missingSince start: Timestamp,
    window: WeeklyWindow,
    at now: Timestamp
  )
    -> Bool
  {
    guard now.seconds - start.seconds < 86_400 else { return true }
    // No window is shorter than half an hour.
    let isOpen: [Bool] = stride(from: start.seconds, to: now.seconds, by: 900)
      .map { window.contains(Timestamp(seconds: $0)) }
    return !window.contains(now) && isOpen.drop { $0 }.contains(true)
  }
}
