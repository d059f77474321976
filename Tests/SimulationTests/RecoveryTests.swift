// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import Spec
import TestTraits
import Testing

/// `state recover` after the loss of the state directory.
@Suite(.slow) struct RecoveryTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]
  private static let cluster: [Step] =
    ["a", "b", "c"].map { .roles($0, all) } + [.roles("d", [.worker]), .up]
  private static let recover = Step.run(.recover, killedAfter: nil)

  @Test(arguments: UInt64(1)...3) func aClusterWithAPastComesBack(seed: UInt64) async {
    let steps = Simulation.lostDirectory(seed: seed)
    let result = await Simulation.run(steps)
    #expect(result.violations.isEmpty, "\(result.violations) \(steps) \(result.log)")
  }

  /// The steps after the loss, a part of the error message, and the workaround.
  private static let refusals: [([Step], String, [Step])] = [
    ([.up], "`kubewright state recover`", []),
    ([.minor(31), recover], "does not match this spec", [.minor(30)]),
    ([.edit(.taints(["d"])), recover], "update node/d", [.succeeds(.up)]),
    ([.roles("c", []), recover], "members that are not in the spec", [.roles("c", all)]),
    ([.roles("d", []), recover], "would lose API access", [.roles("d", [.worker])]),
    ([.powerOff("a"), .powerOff("b"), recover], "cannot reach etcd's quorum", [.powerOn("a")]),
    ([.run(.recover, killedAfter: 2), .up], "is unfinished", []),
    ([recover, .loseDirectory, .run(.replaceTokenKey, killedAfter: nil)], "state pull", []),
    (
      [.powerOff("a"), .powerOff("b"), .roles("a", []), .roles("b", []), recover], "etcd on c",
      [.replace("a"), .replace("b"), .run(.restoreFrom("c", snapshot: false), killedAfter: nil)]
    ),
  ]

  @Test(arguments: refusals) func eachRefusalHasAWorkaround(
    steps: [Step],
    error: String,
    way: [Step]
  )
    async
  {
    let result = await Simulation.run(
      Self.cluster + [.loseDirectory] + steps + way + [.succeeds(.recover)]
    )
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[steps.count(where: \.runsUp)].contains(error), "\(result.log)")
  }

  @Test func oneConsentCoversTheCommandBetweenHosts() async {
    let steps: [Step] = [.edit(.command(revision: 1)), .up, .loseDirectory, .succeeds(.recover)]
    let result = await Simulation.run(Self.cluster + steps)
    #expect(result.violations.isEmpty, "\(result)")
  }

  @Test(arguments: 1...4) func aBegunRecoveryMayLoseItsDirectoryToo(changes: Int) async {
    let steps: [Step] = [
      .pass(days: 400), .loseDirectory, .run(.recover, killedAfter: changes), .loseDirectory,
      .succeeds(.recover),
    ]
    let result = await Simulation.run(Self.cluster + steps)
    #expect(result.violations.isEmpty, "\(result)")
  }

  @Test(arguments: [[], [Step.loseDirectory]])
  func aRecoveryWithExpiredCAsContinues(between: [Step]) async {
    let start: [Step] = [.pass(days: 1200), .loseDirectory, .run(.recover, killedAfter: 4)]
    let result = await Simulation.run(Self.cluster + start + between + [.succeeds(.recover)])
    #expect(result.violations.isEmpty, "\(result)")
  }

  @Test func controlPlanesMustAgree() async {
    let rotation = Step.run(.replaceSecretsKey, killedAfter: 1)
    let result = await Simulation.run(Self.cluster + [rotation, .loseDirectory, Self.recover])
    #expect(result.log[2].contains("a and b disagree about"), "\(result.log)")
  }
}
