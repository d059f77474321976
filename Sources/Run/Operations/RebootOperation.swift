// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
import Spec
import Values

/// Updates and reboots hosts one after the other, without applying spec changes.
package struct RebootOperation: Sendable {
  private let session: ClusterSession
  private let request: RebootRequest
  private let timeout: Duration

  /// `timeout` is the time limit of each wait.
  package init(_ session: ClusterSession, _ request: RebootRequest, timeout: Duration) {
    self.session = session
    self.request = request
    self.timeout = timeout
  }

  /// Runs the plan if the user `agrees` to it.
  @discardableResult
  package func run(agrees: ApplyOperation.Consent) async throws -> RunLeftovers {
    try session.requireHosts(request.hosts)
    return try await session.exclusively(createsState: false) {
      let found = try await RebootObserver(session.stateReader, request).observe(timeout: timeout)
      let plan = try Planner.plan(request, found.observedState)
      guard try await agrees(plan) else { return RunLeftovers(leftovers: []) }
      // The command of `upgrade.between` needs a kubeconfig, and shared state has none.
      if session.cluster.manages(.keys), plan.steps.contains(where: { !$0.hosts.isEmpty }) {
        let kubeconfig = try await session.stateReader.recordedControlPlane().kubeconfig()
        try session.state.write(kubeconfig.reveal(), to: "admin.conf")
      }
      let comparison = FinalComparison(found.clients, session.stateReader, timeout: timeout)
      let ready: ReadyPodCounts? = try await comparison.readyPods(
        without: found.observedState.skipped.keys
      )
      try await Applier(found, session.stateReader, timeout: timeout).run(plan.steps)
      let regressions: [Failure] = try await comparison.regressions(since: ready)
      _ = try await comparison.recordedWorkloads(settles: true)
      return RunLeftovers(leftovers: regressions)
    }
  }
}
