// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import Spec
import TestTraits
import Testing

@Suite(.slow) struct RevocationTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]
  private static let cluster: [Step] =
    ["a", "b", "c"].map { .roles($0, all) } + [.roles("d", [.worker]), .up, .pods(4, budget: 1)]

  /// Returns the lines of the log after the first `up`.
  private func log(_ steps: [Step]) async -> [String] {
    let result = await Simulation.run(Self.cluster + steps)
    #expect(result.violations.isEmpty, "\(result)")
    return Array(result.log.dropFirst())
  }

  @Test(arguments: [3, 16, 33])
  func aRunningControlPlaneIsLockedOutAfterAnInterruption(changes: Int) async {
    let revoke = Command.revoke(["c"])
    let lines = await log([.roles("c", []), .run(revoke, killedAfter: changes), .succeeds(revoke)])
    #expect(lines.dropFirst().first?.hasSuffix("applied") == true, "\(lines)")
  }

  @Test(arguments: [Command.replaceAuthority(.cluster), .replaceSecretsKey, .revoke([])])
  func theKeysOfAnUnfinishedRotationEndToo(earlier: Command) async {
    let lines = await log([
      .run(earlier, killedAfter: 2), .roles("c", []), .succeeds(.revoke(["c"])),
    ])
    #expect(lines.dropFirst().first?.hasSuffix("applied") == true, "\(lines)")
  }

  @Test func aDeadWorkerGetsItsCertificatesWhenItReturns() async {
    let lines = await log([.powerOff("d"), .succeeds(.revoke([])), .powerOn("d"), .up])
    #expect(lines.prefix(2).allSatisfy { $0.hasSuffix("applied") }, "\(lines)")
  }

  @Test func aRetiredControlPlaneIsRemembered() async {
    let lines = await log([.roles("c", []), .up, .succeeds(.revoke(["c"]))])
    #expect(lines.prefix(2).allSatisfy { $0.hasSuffix("applied") }, "\(lines)")
  }

  @Test(arguments: [("d", "the spec still has d"), ("z", "no record of a host 'z'")])
  func wrongHostsAreRefused(host: String, error: String) async {
    let lines = await log([.run(.revoke([host]), killedAfter: nil)])
    #expect(lines.first?.contains(error) == true, "\(lines)")
  }

  @Test func anOutdatedSpecSendsNoKeysToARevokedHost() async {
    let lines = await log([
      .roles("d", []), .succeeds(.revoke(["d"])), .roles("d", [.worker]), .up, .roles("d", []),
    ])
    #expect(lines.dropFirst().first?.contains("was revoked") == true, "\(lines)")
  }

  @Test func otherRotationsWaitForARevocation() async {
    let lines = await log([
      .run(.revoke([]), killedAfter: 2), .run(.replaceSecretsKey, killedAfter: nil),
      .succeeds(.revoke([])),
    ])
    #expect(lines.dropFirst().first?.contains("revoke --operator") == true, "\(lines)")
  }
}
