// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import Spec
import TestTraits
import Testing

/// Each command that changes a cluster, on one with broken applications and a second writer.
@Suite(.slow) struct BrokenWorkloadTests {
  private static func run(_ command: Command) -> Step { .run(command, killedAfter: nil) }

  static let operations: [[Step]] = [
    [.roles("d", []), .up], [.roles("e", [.worker]), .up], [.minor(31), .up],
    [.roles("c", [.etcd, .controlPlane, .worker]), .roles("d", [.etcd]), .up],
    [.powerOff("d"), .roles("d", []), .up], [run(.reboot)], [run(.replaceSecretsKey)],
    [run(.replaceTokenKey)], [run(.replaceAuthority(.cluster))], [.pass(days: 300), run(.renew)],
    [.loseDirectory, run(.recover)], [run(.restoreFrom("a", snapshot: false))],
  ]

  @Test(arguments: operations, [false, true])
  func hostsAndCredentialsEndAsInATidyCluster(_ steps: [Step], isRollingOut: Bool) async {
    let result = await Simulation.inMess(steps, isRollingOut: isRollingOut)
    #expect(result.violations == [], "\(result.log.joined(separator: "\n"))")
  }
}
