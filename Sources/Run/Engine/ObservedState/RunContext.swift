// SPDX-License-Identifier: Apache-2.0

package import Planner
package import Values

/// The run for which an `Observer` reads: what it is for, and what it has done so far.
package struct RunContext: Sendable {
  let intent: Intent
  let scope: PlanScope
  let naming: MemberNaming
  /// The workers to rebuild, in addition to the workers with an unfinished rebuild from an earlier
  /// run.
  let rebuilds: [String]
  /// The previous addresses of hosts that an earlier plan of the run has moved.
  let moved: [String: IPAddress]
  /// The workers that the run skips, with the reasons.
  let failed: [String: Failure]
  /// Why the run skips manifests and charts.
  let applicationFailures: [Failure]

  /// With `applicationFailures`, the scope is only the infrastructure.
  package init(
    _ intent: Intent,
    in scope: PlanScope = .everything,
    naming: MemberNaming = .archive,
    rebuilds: [String] = [],
    moved: [String: IPAddress] = [:],
    failed: [String: Failure] = [:],
    applicationFailures: [Failure] = []
  ) {
    self.intent = intent
    self.scope = applicationFailures.isEmpty ? scope : .infrastructure
    self.naming = naming
    self.rebuilds = rebuilds
    self.moved = moved
    self.failed = failed
    self.applicationFailures = applicationFailures
  }

  /// Returns the same run with other skipped workers, or other failures of manifests and charts.
  func with(failed: [String: Failure]? = nil, applicationFailures: [Failure]? = nil) -> Self {
    Self(
      intent,
      in: scope,
      naming: naming,
      rebuilds: rebuilds,
      moved: moved,
      failed: failed ?? self.failed,
      applicationFailures: applicationFailures ?? self.applicationFailures
    )
  }
}
