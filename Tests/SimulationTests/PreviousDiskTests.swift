// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// Data from before a restore comes back.
@Suite(.slow) struct PreviousDiskTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]
  private static let three: [Step] = ["a", "b", "c"].map { .roles($0, all) } + [.up]
  private static let restore = Step.run(.restoreFrom("a", snapshot: false), killedAfter: nil)
  /// Two members miss the restore with all their files, and boot.
  private static let missed: [Step] =
    three + [
      .powerOff("b"), .powerOff("c"), .roles("b", []), .roles("c", []), restore, .powerOn("b"),
      .powerOn("c"),
    ]

  @Test(arguments: [
    SimulationTests.Story(
      "two members boot with their previous disks",
      "restore --from a",
      three + [.unmount("b"), .unmount("c"), restore, .mount("b"), .mount("c"), .up]
    ),
    .init(
      "one member boots with its previous disk",
      "reset --host c",
      three + [.unmount("c"), restore, .mount("c"), .up]
    ),
    .init(
      "hosts that missed the restore return to the spec",
      "belong to two clusters",
      missed + [.roles("b", all), .roles("c", all), .up]
    ),
    .init(
      "hosts that missed the restore return as workers",
      "applied",
      missed + [.roles("b", [.worker]), .roles("c", [.worker]), .up]
    ),
  ])
  func noSecondClusterForms(_ story: SimulationTests.Story) async {
    let result = await Simulation.run(story.steps)
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[story.steps.count(where: \.runsUp) - 1].contains(story.end), "\(result)")
  }
}
