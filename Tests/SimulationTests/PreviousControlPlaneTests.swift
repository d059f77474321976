// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// A restore takes the role of a host that fails, so its API server may start at the next boot.
@Suite(.slow) struct PreviousControlPlaneTests {
  private static let refusal = "cannot replace keys without c"

  private static func restore(killedAfter changes: Int?) -> Step {
    .run(.restoreFrom("a", snapshot: false), killedAfter: changes)
  }

  /// The API serves after 5 changes, and all services run after 7.
  static let cases: [([Step], String)] = [
    ([restore(killedAfter: 5), .powerOff("c")], refusal),
    ([restore(killedAfter: 7), .powerOff("c")], refusal),
    ([.powerOff("c"), .restoreElsewhere(killedAfter: nil)], refusal),
    ([restore(killedAfter: nil), .powerOff("c")], "): applied"),
    ([.restoreElsewhere(killedAfter: nil), .powerOff("c")], "): applied"),
  ]

  @Test(arguments: cases) func keysStayUntilItsAPIServerIsRemoved(steps: [Step], end: String) async
  {
    let rotation = Step.run(.replaceTokenKey, killedAfter: nil)
    let before: [Step] = [
      .roles("a", [.etcd, .controlPlane, .worker]), .roles("c", [.controlPlane, .worker]), .up,
      .run(.backUp, killedAfter: nil), .roles("c", [.worker]),
    ]
    let after: [Step] = [.up, rotation, .powerOn("c"), .up, .powerOff("c"), rotation]
    let result = await Simulation.run(before + steps + after)
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[4].contains(end), "\(result.log[4])")
    #expect(result.log[6].hasSuffix("applied"), "\(result.log[6])")
  }
}
