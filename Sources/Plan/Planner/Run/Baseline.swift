// SPDX-License-Identifier: Apache-2.0

/// How a host was before a run began to change it.
///
/// It stays in the state directory until the host is no worse than that, so no later run can take the
/// harm for something that was broken before.
package struct Baseline: Sendable, Equatable, Codable {
  /// What was done to the host, which decides the way back.
  package enum Change: String, Sendable, Codable {
    case reboot
    /// Another minor of Kubernetes.
    case upgrade
    case spec
  }

  package let change: Change
  /// The DaemonSets that had a ready pod there, as `NAMESPACE/NAME`, each with a digest of when that
  /// pod's containers had started.
  package var daemonSets: [String: String] = [:]
  /// What its node reported.
  package var bootID: String?
  /// The parts of the host that were broken, and those that depend on them.
  package var brokenParts: [String] = []
  /// What was worse when a run gave up waiting for it; nil if none has.
  package var harms: [String]?

  package init(_ change: Change) { self.change = change }
}
