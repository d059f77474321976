// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import Testing

/// A host fails while a restore takes its role, so its API server may start again at the next boot.
@Suite struct FormerControlPlaneTests {
  private static let refusal = "cannot replace keys without c"

  /// The restore is killed when the API serves, or when all services run, or it ends.
  @Test(arguments: [(5, refusal), (7, refusal), (nil, "): applied")] as [(Int?, String)])
  func keysStayUntilItsAPIServerIsRemoved(changes: Int?, outcome: String) async {
    let rotation = Step.run(.replaceTokenKey, killedAfter: nil)
    let result = await Simulation.run([
      .roles("a", [.etcd, .controlPlane, .worker]), .roles("c", [.controlPlane, .worker]), .up,
      .roles("c", [.worker]), .run(.restoreFrom("a", snapshot: false), killedAfter: changes),
      .powerOff("c"), .up, rotation, .powerOn("c"), .up, .up, .powerOff("c"), rotation,
    ])
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[3].contains(outcome), "\(result.log[3])")
    #expect(result.log[6].hasSuffix("applied"), "\(result.log[6])")
  }
}
