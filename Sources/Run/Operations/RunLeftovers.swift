// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
package import Values

/// The parts that do not match the spec after a run, because the run skipped them or found them
/// different at its end.
package struct RunLeftovers: Sendable {
  /// The failure of each skipped part.
  package let reasons: [String]
  /// The hosts that have no node.
  let absent: [String]
  /// The hosts that stay unchanged.
  let unchanged: [String]
  /// The failures of the hosts, by name.
  var failures: [String: Failure] = [:]
  var hasObjects = false
  /// The differences that the final comparison found.
  package var leftovers: [Failure] = []
  /// Whether one of the hosts answers, so that a diagnosis can say more.
  package var hasFailedHosts = false

  /// A one-line summary of what does not match the spec, and what to do; nil if everything matches.
  package var summary: String? {
    guard hasObjects else {
      return ofHosts
        ?? (leftovers.isEmpty
          ? nil : "`kubewright status` shows what is left over until it is resolved")
    }
    return "the cluster cannot accept some objects now"
      + (ofHosts.map { ", and \($0)" } ?? ": fix the cause above and run `kubewright up` again")
  }

  private var ofHosts: String? {
    let parts = [
      (absent, "did not join the cluster"), (unchanged, "did not get this run's changes"),
    ]
    .filter { !$0.0.isEmpty }.map { "\(NameList.of($0.0)) \($0.1)" }
    guard !parts.isEmpty else { return nil }
    return parts.joined(separator: ", and ")
      + ": fix the cause above and run `kubewright up` again, or remove "
      + "\(absent.count + unchanged.count == 1 ? "the host" : "the hosts") from the spec"
  }
}

extension RunLeftovers {
  init(leftovers: [Failure]) {
    self.init(reasons: [], absent: [], unchanged: [], leftovers: leftovers)
  }

  init(_ observedState: ObservedState) {
    self.init(
      reasons: observedState.cluster.hosts.compactMap {
        observedState.skipped[$0.name]?.description
      }
        + observedState.skippedObjects.map(\.description),
      absent: observedState.absent.sorted(),
      unchanged: Set(observedState.skipped.keys).subtracting(observedState.absent).sorted(),
      failures: observedState.skipped,
      hasObjects: !observedState.skippedObjects.isEmpty,
      hasFailedHosts: observedState.skipped.values.contains { $0.kind != .unreachable }
    )
  }
}
