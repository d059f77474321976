// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import TestTraits
import Testing
import Values

@testable import Simulation

/// The invariants of open groups notice what a faulty service would do.
@Suite(.slow) struct PoolInvariantTests {
  @Test func eachFaultBreaksItsInvariant() async {
    let result = await Simulation.runPool { play in
      await play.take((1...4).map { .launch("m\($0)", at: 20 + $0) })
      await play.take([
        .wait(seconds: 45), .stopService, .statefulSet(replicas: 1), .wait(seconds: 1),
        .localVolume("m1"), .partition(["m1"]), .wait(seconds: 60),
      ])
      await play.world.makeMistakes(in: play.commands.cluster)
      await play.take([.wait(seconds: 60)])
    }
    let expected: [Invariant] = [
      .groupsKeepLimit, .membersAreGenuine, .membersAreGenuine, .subnetsDiffer, .volumesKeepNodes,
      .liveHostsStay, .statefulPodsRunOnce,
    ]
    #expect(result.violations.map(\.invariant).starts(with: expected), "\(result.violations)")
  }

  @Test func aYearWithoutRenewalsBreaksItsInvariant() async {
    let result = await Simulation.runPool { play in
      await play.jump(to: .seconds(366 * 86_400))
      _ = await play.world.checkServerCertificates()
      _ = await play.up()
    }
    #expect(result.violations.first?.invariant == .serverCertificatesLast)
  }

  @Test func leftoversOfPastMembersBreakTheirInvariant() async {
    let result = await Simulation.runPool(sharesState: true) { play in
      await play.take([.launch("m1", at: 21), .wait(seconds: 45), .stopService])
      await #expect(throws: Never.self) { try await play.world.litter(play.directories[1]) }
      await play.world.checkStateSize(of: play.directories, cluster: play.cluster)
    }
    let expected: [String] = [
      "service has files of a past member", "the directory of service is too large",
      "the API names too many past members",
    ]
    #expect(result.violations.map(\.detail).starts(with: expected), "\(result.violations)")
  }

  @Test func commandsThatDoNotPullBreakTheInvariantsOfSharedState() async {
    let result = await Simulation.runPool(sharesState: true) { play in
      await play.take([.launch("m1", at: 21), .wait(seconds: 45), .stopService])
      await play.commands.owner.loseSharedKey()
      _ = await play.up()
      await play.world.report(version: 1)
      // Only the host's answer to the upload shows that it has a newer version.
      #expect(await play.up(byIdle: true) == nil)
      _ = await play.reset(byIdle: true)
    }
    let expected: Set<Invariant> = [.commandsStartCurrent, .noNeedlessPull, .resetsLeaveNoNode]
    #expect(
      expected.isSubset(of: result.violations.map(\.invariant)),
      "\(result.violations) \(result.log.joined(separator: "\n"))"
    )
  }
}

extension World {
  fileprivate func report(version: Int) { sharing?.falseVersion = version }

  fileprivate func litter(_ person: SimulatedOperator) throws {
    let names: [String] = (1...25).map { "past-\($0)" }
    pool?.hostnames.formUnion(names)
    etcds[0].objects["/past"] = .array(names.map(JSONValue.string))
    try Data(count: 6 << 20).write(to: URL(filePath: person.path + "/past-1"))
  }

  fileprivate func makeMistakes(in cluster: ClusterSpec) {
    check(members: cluster.hosts)
    let path = "/api/v1/nodes/m3"
    let copy: JSONValue = ["spec": ["podCIDR": .string(subnets["d"] ?? "")]]
    etcds[0].objects[path] = objects[path]?.merging(copy)
    witness(.wrote("node/m3"))
    for name in ["m1", "m3"] { _ = delete("/api/v1/nodes/\(name)", in: 0) }
  }
}
