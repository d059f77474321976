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
  /// Whether `kubewright maintain` runs it, instead of an operator.
  var isService: Bool = false

  /// `timeout` is the time limit of each wait.
  package init(_ session: ClusterSession, _ request: RebootRequest, timeout: Duration) {
    self.session = session
    self.request = request
    self.timeout = timeout
  }

  /// Runs the plan if the user `agrees` to it.
  @discardableResult
  package func run(agrees: ApplyOperation.Consent) async throws -> RunLeftovers {
    try await session.exclusively(.reboot) { current in
      try await WaitInterlude {
        await WaitingMachines(session: current, timeout: timeout).admit(isService: isService)
      }.during { try await run(in: current, agrees: agrees) }
    }
  }

  private func run(in session: ClusterSession, agrees: ApplyOperation.Consent) async throws
    -> RunLeftovers
  {
    var last: ObservedState?
    let result = try await session.perform(
      .reboot,
      timeout: timeout,
      planning: { try await plan($0) { last = $0 } },
      agrees: agrees
    )
    var left: RunLeftovers = RunLeftovers(leftovers: result?.regressions ?? [])
    if result != nil, request.hosts.isEmpty, let last { left.addMembers(skippedIn: last) }
    return left
  }

  /// Reads the cluster and plans the reboots, without the members that fail or are in `failed`.
  private func observe(_ session: ClusterSession, without failed: [String: Failure]) async throws
    -> (ObservedCluster, ClusterPlan)
  {
    try await session.cluster.skippingMembers(besides: failed) { all in
      let found: ObservedCluster = try await RebootObserver(session.stateReader, request)
        .observe(without: all, timeout: timeout)
      return (found, try Planner.plan(request, found.observedState))
    }
  }

  /// Runs a plan, and plans its rest again whenever a member fails; returns the last observed state.
  private func apply(_ first: (ObservedCluster, ClusterPlan), _ session: ClusterSession)
    async throws -> ObservedState
  {
    var members: FailingMembers = FailingMembers(session.stateReader)
    var (found, plan): (ObservedCluster, ClusterPlan) = first
    while true {
      do {
        try await Applier(found, session.stateReader, timeout: timeout).run(plan.steps)
        return found.observedState
      } catch {
        // Without the record, a new plan would reboot the finished hosts again.
        guard try session.state.read().reboot != nil,
          try await members.skip(after: error, besides: found.observedState.skipped.keys)
        else { throw error }
        (found, plan) = try await observe(session, without: members.failures)
      }
    }
  }

  private func plan(_ session: ClusterSession, ended: @escaping (ObservedState) -> Void)
    async throws -> Procedure<ClusterPlan>
  {
    try session.requireHosts(request.hosts)
    let reader: StateReader = session.stateReader
    let (found, plan): (ObservedCluster, ClusterPlan) = try await observe(session, without: [:])
    var steps: [ProcedureStep] = []
    // The command of `upgrade.between` needs a kubeconfig, and shared state has none.
    if session.cluster.manages(.keys), plan.steps.contains(where: { !$0.hosts.isEmpty }) {
      steps.append(
        ProcedureStep("write admin.conf") {
          let kubeconfig: Sensitive = try await reader.recordedControlPlane().kubeconfig()
          try session.state.write(kubeconfig.reveal(), to: "admin.conf")
        }
      )
    }
    // Each step of the plan confirms the lock for itself.
    steps.append(ProcedureStep("apply", .reads) { ended(try await apply((found, plan), session)) })
    return Procedure(
      plan: plan,
      steps: steps,
      comparesPodsExcept: Set(found.observedState.skipped.keys)
    )
  }
}
