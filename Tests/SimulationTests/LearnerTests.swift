// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// Members of etcd that have joined, and have no vote yet.
@Suite(.slow) struct LearnerTests {
  private static let three: [Step] =
    ["a", "b", "c"].map { .roles($0, [.etcd, .controlPlane, .worker]) } + [.up]

  @Test func aLearnerThatLosesTheRoleLeavesBeforeAnotherJoins() async {
    let result = await Simulation.run(
      Self.three + [
        .unmount("b"), .upWithPowerCut(at: 2), .unmount("a"), .roles("d", [.etcd]),
        .roles("b", [.controlPlane, .worker]),
      ]
    )
    #expect(result.violations.isEmpty && result.log[2].contains("applied"), "\(result)")
  }

  @Test func thePreviousDataOfALearnerReturnsWhileAllOthersLeave() async {
    let result = await Simulation.run(
      Self.three + [.unmount("c"), .roles("a", []), .upKilled(after: 2), .roles("b", [.worker])]
    )
    #expect(result.violations.isEmpty && result.log[2].contains("give b the role"), "\(result)")
  }
}
