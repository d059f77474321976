// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Commands
@testable import Planner

/// Which losses `--yes` covers.
@Suite struct YesTests {
  @Test func yesCoversOnlyTheLossesThatTheEditAsksFor() async throws {
    var plan = ClusterPlan(cluster: "demo", version: "v1", credentials: [], stages: [])
    plan.losses = [Loss(.wipedHost, "worker-3", detail: "all")]
    let console = Console()
    #expect(try await console.agrees(to: plan, true))

    let claim = Loss(.deletedVolume, "claim/data", detail: "with its owner", isSideEffect: true)
    plan.losses.append(claim)
    let refused: ClusterPlan = plan
    let failure = await #expect(throws: Failure.self) {
      try await console.agrees(to: refused, true)
    }
    #expect(failure?.why == "delete claim/data: with its owner")
  }
}
