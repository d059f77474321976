// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// `up --rebuild` in a cluster with pods.
@Suite(.slow) struct RebuiltWorkerTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]

  /// Returns the lines of the log after the first `up`.
  private func log(_ steps: [Step]) async -> [String] {
    let result = await Simulation.run(steps)
    #expect(result.violations.isEmpty, "\(result)")
    return Array(result.log.dropFirst())
  }

  @Test(arguments: ["a", "b"]) func aRebuildHappensOnce(host: String) async throws {
    let lines = await log([
      .roles("a", Self.all), .roles("b", [.worker]), .up, .pods(4, budget: 1),
      .succeeds(.rebuild(host)), .up,
    ])
    try #require(lines.count >= 2)
    #expect(lines[0].hasSuffix("applied") && lines[1].hasSuffix("unchanged"), "\(lines)")
  }

  /// The only node is not cordoned, so nothing but the record shows the unfinished rebuild.
  @Test func theNextUpFinishesAnInterruptedRebuild() async throws {
    let lines = await log([
      .roles("a", Self.all), .up, .run(.rebuild("a"), killedAfter: 0), .up, .up,
    ])
    try #require(lines.count >= 3)
    #expect(lines[1].hasSuffix("applied") && lines[2].hasSuffix("unchanged"), "\(lines)")
  }

  @Test(arguments: [("a", "does not have the role worker"), ("z", "has no host 'z'")])
  func onlyWorkersAreRebuilt(host: String, error: String) async {
    let lines = await log([
      .roles("a", [.etcd, .controlPlane]), .roles("b", [.worker]), .up,
      .run(.rebuild(host), killedAfter: nil),
    ])
    #expect(lines.first?.contains(error) == true, "\(lines)")
  }
}
