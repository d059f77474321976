// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
import Values

/// The hosts that a run has left out, because they do not work.
package struct LeftOut: Sendable {
  /// The failure of each.
  package let reasons: [String]
  /// Those that have no node.
  let absent: [String]
  /// Those that stay as they were.
  let unchanged: [String]
  /// The servers among them.
  let outage: Outage

  /// Says in one line which hosts do not match the spec, and what to do; nil if all do.
  package var summary: String? {
    let parts = [
      (absent, "did not join the cluster"), (unchanged, "did not get this run's changes"),
    ]
    .filter { !$0.0.isEmpty }.map { "\(ShortList.of($0.0)) \($0.1)" }
    guard !parts.isEmpty else { return nil }
    return parts.joined(separator: ", and ")
      + ": fix the cause above and run `kubewright up` again, or remove "
      + "\(absent.count + unchanged.count == 1 ? "the host" : "the hosts") from the spec"
  }
}

extension LeftOut {
  init(_ survey: Survey) {
    self.init(
      reasons: survey.cluster.hosts.compactMap { survey.skipped[$0.name]?.description },
      absent: survey.absent.sorted(),
      unchanged: Set(survey.skipped.keys).subtracting(survey.absent).sorted(),
      outage: survey.outage
    )
  }
}
