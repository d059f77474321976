// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import Spec
import TestTraits
import Testing

/// Runs while control planes and members of etcd have no power.
@Suite(.slow) struct OutageTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]

  /// These hosts have all roles, and the first one is down.
  private static func down(_ hosts: String = "abc") -> [Step] {
    hosts.map { Step.roles("\($0)", all) } + [.up, .powerOff("a")]
  }

  private static func run(_ command: Command) -> Step { .run(command, killedAfter: nil) }

  private static let safe: [(String, [Step])] = [
    ("abc", [.roles("d", [.worker]), .edit(.taints(["b"])), .edit(.chart(revision: 1))]),
    ("abc", [.roles("d", [.controlPlane])]),
    ("abc", [.pass(days: 400)]),
    ("abc", [.pass(days: 250), .succeeds(.renew), .pass(days: 200), .powerOn("a")]),
    (
      "abc",
      [
        .pass(days: 400), .succeeds(.renew), .powerOn("a"), .succeeds(.renew), .powerOff("b"),
        .roles("d", [.worker]),
      ]
    ),
    ("abc", [.succeeds(.up), .roles("a", [])]),
    ("abc", [.succeeds(.up), .roles("a", []), .roles("d", all)]),
    ("abc", [.succeeds(.up), .replace("a")]),
    ("abcde", [.edit(.metrics(true))]),
    ("abcde", [.powerOff("b"), .roles("b", [])]),
  ]

  @Test(arguments: safe) func safeWorkIsDone(hosts: String, steps: [Step]) async {
    let steps = Self.down(hosts) + steps + [.succeeds(.up)]
    let result = await Simulation.run(steps)
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[steps.count(where: \.runsUp) - 1].hasSuffix("applied"), "\(result)")
  }

  private static let risky: [([Step], String)] = [
    ([.edit(.metrics(true)), .up], "cannot restart etcd on b, c without a"),
    ([.minor(31), .up], "cannot upgrade the cluster without a"),
    ([.roles("d", all), .up], "cannot change the etcd members without a"),
    ([.roles("b", [.worker]), .up], "cannot change the etcd members without a"),
    ([.powerOff("b"), .up], "`kubewright restore --from c`"),
    ([.replace("b"), .up], "cannot reach etcd's quorum without a"),
    ([run(.replaceAuthority(.etcd))], "cannot replace keys without a"),
    ([run(.replaceSecretsKey)], "cannot replace keys without a"),
    ([run(.replaceTokenKey)], "cannot replace keys without a"),
    ([run(.reboot)], "cannot reboot b without a"),
    ([run(.restoreFrom("b", snapshot: false))], "cannot restore the cluster without a"),
    ([run(.saveSnapshots)], "remove or replace its entry"),
    ([.powerOff("d"), .roles("d", [.controlPlane]), .up], "d: "),
  ]

  @Test(arguments: risky) func riskyWorkIsRefused(steps: [Step], error: String) async {
    let result = await Simulation.run(Self.down() + steps)
    #expect(result.violations.isEmpty && result.log[1].contains(error), "\(result)")
  }

  @Test func theLastAPIServerKeepsItsFlags() async {
    let result = await Simulation.run([
      .roles("a", [.controlPlane]), .roles("b", Self.all), .up, .powerOff("a"),
      .pass(days: 250), .succeeds(.renew), .roles("c", [.etcd]), .up,
    ])
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[2].contains("cannot restart the API server on b without a"), "\(result)")
  }

  @Test(arguments: UInt64(101)...108) func randomOutage(seed: UInt64) async {
    let result = await Simulation.run(Simulation.outage(seed: seed))
    #expect(result.violations.isEmpty, "\(result)")
  }
}
