// SPDX-License-Identifier: Apache-2.0

/// The health of a host before a run began to change it.
///
/// The baseline stays in the state directory until the host passes its health check, so that no
/// later run mistakes a regression for an existing fault.
package struct Baseline: Sendable, Equatable, Codable {
  /// The kind of change made to the host, which determines how to roll back.
  package enum Change: String, Sendable, Codable {
    case reboot
    /// An upgrade to another Kubernetes minor.
    case upgrade
    case spec
  }

  package let change: Change
  /// The DaemonSets that had a ready pod on the host, as `NAMESPACE/NAME`, each with a digest of
  /// the start times of that pod's containers.
  package var daemonSets: [String: String] = [:]
  /// The boot ID that the host's node reported.
  package var bootID: String?
  /// The parts of the host that were broken, and those that depend on them.
  package var brokenParts: [String] = []
  /// The regressions that remained when a run timed out; nil if no run has timed out.
  package var harms: [String]?

  package init(_ change: Change) { self.change = change }
}
