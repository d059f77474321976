// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import TestTraits
import Testing
import Values

/// Open groups under the real service; each story must also end with a settled group.
@Suite(.slow) struct PoolSimulationTests {
  private static func launch(_ number: Int, _ defect: PoolStep.Defect? = nil) -> PoolStep {
    .launch("m\(number)", at: 20 + number, defect: defect)
  }

  /// Runs `body` after the members m1, m2 and so on have joined.
  private func story(
    members count: Int,
    servers: [String] = ["a"],
    sharesState: Bool = false,
    pace: Duration = .seconds(30),
    _ body: @escaping @Sendable (PoolPlay) async -> Void
  ) async {
    let result = await Simulation.runPool(servers: servers, sharesState: sharesState, pace: pace) {
      play in
      await play.take((0..<count).map { Self.launch($0 + 1) } + [.wait(seconds: 45)])
      #expect(await play.members.count == count)
      await body(play)
    }
    #expect(result.violations.isEmpty, "\(result.log.joined(separator: "\n"))")
  }

  @Test(arguments: Share.ofThisRun.of(UInt64(1)...8))
  func randomSequencesBreakNoInvariant(seed: UInt64) async {
    for finding in await Simulation.explorePool(seed: seed).findings { Issue.record("\(finding)") }
  }

  // MARK: Joins

  @Test func onlyGenuineMachinesJoinUpToTheLimit() async {
    await story(members: 1) { play in
      await play.take([
        .launch("twin", at: 40, hostname: "m1"), .launch("outside", at: 200),
        .post(name: "other", at: 4, keyOf: "d"), .post(name: "other", at: 40, keyOf: "twin"),
        .post(name: "not a name", at: 41, keyOf: "other"),
      ])
      await play.expect(["m1"], after: 60)
      await play.take((2...5).map { Self.launch($0) } + [.startUp, .wait(seconds: 90)])
      #expect(await play.members.count == 4)
    }
  }

  @Test func aMachineJoinsWhileAControlPlaneIsDown() async {
    await story(members: 0, servers: ["a", "b", "c"]) { play in
      await play.take([.powerOff("a"), Self.launch(1)])
      await play.expect(["m1"], after: 90)
    }
  }

  @Test(arguments: [PoolStep.Defect.neverReady, .neverRegisters, .setupFails, .slow])
  func aBrokenMachineDelaysNoOtherMachine(defect: PoolStep.Defect) async {
    await story(members: 0, pace: .seconds(4)) { play in
      await play.take([Self.launch(1, defect), Self.launch(2)])
      let registered = defect == .neverReady ? ["m1"] : []
      await play.expect(registered + ["m2"], after: 50)
      await play.take([Self.launch(3)])
      await play.expect(registered + ["m2", "m3"], after: 50)
      await play.take([.terminate("m1"), .deleteNode("m1")])
    }
  }

  @Test func otherWorkersGetOneScriptBeforeANewcomerIsReady() async {
    await story(members: 1, pace: .seconds(2)) { play in
      let start = Time.now
      await play.take([Self.launch(2)])
      await play.expect(["m1", "m2"], after: 20)
      let ready = await play.readyTime(of: "m2") ?? start
      let contacted = await play.logins(during: start..<ready)
      #expect(contacted.filter { $0 != "a" && $0 != "m2" }.sorted() == ["d", "m1"])
      let difference = await play.unsettled
      #expect(difference == nil)
    }
  }

  /// Each round replaces the member, so the kills hit the removal and the join.
  @Test func theServiceCanBeKilledAtEachWrite() async {
    await story(members: 1) { play in
      for effect in 1...100 {
        let next = effect + 1
        await play.take([
          .stopService, .terminate("m\(effect)"), .deleteNode("m\(effect)"), Self.launch(next),
          .wait(seconds: 1), .startService(killedBefore: effect),
        ])
        await play.expect(["m\(next)"], after: 55)
        let difference = await play.unsettled
        #expect(difference == nil, "killed before effect \(effect)")
        if await play.kills < effect { break }
      }
      #expect((10..<100).contains(await play.kills))
    }
  }

  // MARK: Departures

  /// The pod `store-0` is on m1.
  private static let stateful: [PoolStep] = [.statefulSet(replicas: 1), .wait(seconds: 1)]

  @Test func aPartitionRemovesOnlyMembersWithoutStatefulPods() async {
    await story(members: 3) { play in
      await play.take(Self.stateful + [.partition(["m1", "m2"])])
      await play.expect(["m1", "m3"], after: 480)
    }
  }

  @Test(arguments: [
    PoolStep.deleteNode("m1"), .taintOutOfService("m1"), .launch("m3", at: 21, hostname: "m2"),
  ])
  func aSilentMemberWithAStatefulPodLeavesOnEvidence(evidence: PoolStep) async {
    await story(members: 2) { play in
      await play.take(Self.stateful + [.terminate("m1")])
      await play.expect(["m1", "m2"], after: 240)
      await play.take([evidence])
      await play.expect(["m2"], after: 330)
    }
  }

  @Test func aRemovedMemberLeavesTheNodeOfItsNameToItsSuccessor() async {
    await story(members: 1) { play in
      await play.take([.partition(["m1"])])
      await play.expect([], after: 240)
      await play.take([.launch("m2", at: 22, hostname: "m1")])
      await play.expect(["m1"], after: 60)
      await play.take(Self.stateful + [.partition([]), .wait(seconds: 30)])
      await play.take([.powerOff("m1"), .powerOn("m1"), .wait(seconds: 30)])
    }
  }

  @Test func aMemberThatLosesItsAddressInAPartitionEndsItsPods() async {
    await story(members: 2) { play in
      await play.take(Self.stateful + [.stopService, .move("m1", to: 61), .wait(seconds: 5)])
      await play.take([.partition(["m1"]), .wait(seconds: 60), .launch("m3", at: 21)])
      await play.take([.startService()])
      await play.expect(["m2", "m3"], after: 180)
    }
  }

  /// Each member gets the address of the next one; a `late` member misses the first announcements.
  @Test(arguments: [(2, [String]()), (3, ["m3"])])
  func membersThatSwapAddressesMoveTogether(count: Int, late: [String]) async {
    await story(members: count) { play in
      let names: [String] = (1...count).map { "m\($0)" }
      await play.take(names.map(PoolStep.localVolume) + [.partition(late)])
      await play.take((1...count).map { .move("m\($0)", to: 21 + $0 % count) })
      await play.take([.wait(seconds: 90), .partition([])])
      await play.expect(names, after: late.isEmpty ? 30 : 660)
      let difference = await play.unsettled
      #expect(difference == nil)
    }
  }

  @Test func aShutdownIsADepartureAndARebootIsNot() async {
    await story(members: 2) { play in
      await play.take(Self.stateful + [.shutDown("m1"), .powerOff("m2")])
      await play.expect(["m2"], after: 40)
    }
  }

  @Test func silentMembersTakeNoPlace() async {
    await story(members: 4) { play in
      await play.take([.statefulSet(replicas: 4), .wait(seconds: 1)])
      await play.take((1...4).map { .terminate("m\($0)") } + [Self.launch(5)])
      await play.expect(["m1", "m2", "m3", "m4", "m5"], after: 120)
    }
  }

  @Test func aMemberThatStaysBrokenIsRemoved() async {
    await story(members: 2, pace: .seconds(120)) { play in
      await play.take([.setDefect("m1", .neverReady)])
      await play.expect(["m2"], after: 3 * 3600)
      await play.take([.terminate("m1")])
    }
  }

  @Test func aDamagedManifestIsRepaired() async {
    await story(members: 2) { play in
      await play.take([.setDefect("m1", .damagedManifest), .startService(), .wait(seconds: 240)])
      #expect(await play.faultOfIdleUp(except: nil) == nil)
    }
  }

  @Test func aMemberWithVolumesIsNeitherRemovedNorReplaced() async {
    await story(members: 2) { play in
      await play.take([.localVolume("m1"), .launch("m3", at: 21)])
      await play.expect(["m1", "m2"], after: 300)
    }
  }

  @Test func aMemberThatRejectsTheLoginIsNotGone() async {
    await story(members: 2) { play in
      await play.take([.setDefect("m1", .rejectsLogin), .stopKubelet("m1")])
      await play.expect(["m1", "m2"], after: 300)
    }
  }

  @Test(arguments: [false, true]) func aLiveMemberGetsItsDeletedNodeBack(reboots: Bool) async {
    let reboot: [PoolStep] = reboots ? [.powerOff("m1"), .powerOn("m1")] : []
    await story(members: 1) { await $0.take([.deleteNode("m1")] + reboot) }
  }

  // MARK: Shared state

  @Test func anIdleOperatorGetsNewMembersAndKeysWithoutAPull() async {
    await story(members: 1, sharesState: true) { play in
      await play.expectSuccess(of: .replaceAuthority(.etcd))
      #expect(await play.idleLag > 2)
      #expect(await play.backUpByIdle())
      await play.take([Self.launch(2)])
      await play.expect(["m1", "m2"], after: 90)
      #expect(await play.idleLag > 0)
      #expect(await play.up(byIdle: true) == [])
    }
  }

  @Test func aBackupGetsTheKeyThatAnotherOperatorMakesMeanwhile() async {
    await story(members: 0, sharesState: true) { play in
      #expect(await play.backUpByIdle(during: .replaceSecretsKey))
    }
  }

  @Test func aResetFromTheOldestDirectoryReachesEveryMember() async {
    await story(members: 2, sharesState: true) { play in
      #expect(await play.idleLag > 0)
      #expect(await play.reset(byIdle: true) == ["a", "d", "m1", "m2"])
      #expect(await play.up(byIdle: true) != nil)
    }
  }

  @Test func theServiceGivesUpChangesThatAKillHasLeftUnshared() async {
    await story(members: 0, sharesState: true) { play in
      await play.take([
        .stopService, Self.launch(1), .wait(seconds: 1), .startService(killedBefore: 8),
      ])
      for _ in 0..<10 where await play.kills == 0 { await play.take([.wait(seconds: 2)]) }
      await play.take([.stopService, Self.launch(2), .wait(seconds: 1)])
      #expect(await play.up(byIdle: true) != nil)
      #expect(await play.serviceHasUnsharedChanges)
      await play.take([.startService()])
      await play.expect(["m1", "m2"], after: 60)
      #expect(await !play.serviceHasUnsharedChanges)
    }
  }

  // MARK: Other commands

  @Test func aSingleRunFailsIfTheRenewalLeavesOutAListedHost() async {
    await story(members: 1) { play in
      await play.take([.stopService, .powerOff("m1")])
      #expect(await play.maintainOnce())
      await play.take([.powerOff("d")])
      #expect(await !play.maintainOnce())
    }
  }

  @Test(arguments: [Command.replaceAuthority(.cluster), .revoke(["m2"])])
  func aNewAuthorityKeepsMembersAndReplacesTheToken(command: Command) async {
    await story(members: 2) { play in
      await play.expectSuccess(of: command)
      let kept = command == .revoke(["m2"]) ? ["m1"] : ["m1", "m2"]
      await play.take([Self.launch(3)])
      await play.render()
      await play.take([Self.launch(4), .powerOff("m2"), .powerOn("m2")])
      await play.expect(kept + ["m4"], after: 90)
      // The user data of m1 is outdated, so m1 needs the new token to get its node back.
      await play.take([.terminate("m2"), .terminate("m3"), .deleteNode("m1")])
    }
  }

  @Test func aRestoreKeepsTheMembersThatJoinedAfterTheBackup() async {
    await story(members: 2) { play in
      await play.expectSuccess(of: .backUp)
      await play.take([.terminate("m1"), .deleteNode("m1"), Self.launch(3)])
      await play.expect(["m2", "m3"], after: 90)
      await play.expectSuccess(of: .restoreBackup)
      await play.expect(["m2", "m3"], after: 30)
    }
  }

  /// The restored Node names the previous machine as its owner.
  @Test func aRestoreKeepsAMemberThatHasReusedAName() async {
    await story(members: 1) { play in
      await play.expectSuccess(of: .backUp)
      await play.take([.shutDown("m1"), .launch("m2", at: 22, hostname: "m1")])
      await play.expect(["m1"], after: 120)
      await play.expectSuccess(of: .restoreBackup)
      await play.expect(["m1"], after: 30)
      let difference = await play.unsettled
      #expect(difference == nil)
    }
  }

  @Test func membersJoinAgainAfterAReset() async {
    await story(members: 2) { play in
      #expect(await play.reset(["m1"]) == ["m1"])
      await play.expect(["m1", "m2"], after: 90)
      await play.take([.stopService, .terminate("m2")])
      #expect(await play.reset() == ["a", "d", "m1"])
      await play.expect([], after: 0)
      #expect(await play.up() != nil)
    }
  }
}

extension PoolPlay {
  fileprivate func expect(
    _ names: [String],
    after seconds: Int,
    at location: SourceLocation = #_sourceLocation
  ) async {
    await take([.wait(seconds: seconds)])
    let log = await log
    let members = await members
    #expect(members == names, "\(log)", sourceLocation: location)
  }

  fileprivate func expectSuccess(
    of command: Command,
    at location: SourceLocation = #_sourceLocation
  ) async {
    let outcome = await run(command)
    #expect(outcome == "applied", sourceLocation: location)
  }
}
