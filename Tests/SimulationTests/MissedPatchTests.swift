// SPDX-License-Identifier: Apache-2.0

import Spec
import TestTraits
import Testing
import Values

@testable import Simulation

@Suite(.slow) struct MissedPatchTests {
  @Test func aMemberGetsThePatchThatItHasMissed() async {
    let release = KubernetesVersion(1, 30, 2)
    let saturday = Timestamp(seconds: 1_799_460_000)
    let lane = SerialScheduler(shortestSleep: .seconds(30), start: saturday)
    let edit: @Sendable (inout ClusterSpec) -> Void = { spec in
      var patches = PatchSpec()
      patches.window = WeeklyWindow("Sat 02:00-08:00") ?? patches.window
      patches.minimumAge = 0
      patches.reboots = false
      spec.maintenance.patches = patches
    }
    let (result, _) = await Simulation.$keepsRecordsInMemory.withValue(true) {
      await Simulation.playPool(servers: ["a"], sharesState: false, on: lane, editing: edit) {
        play in
        await play.take([.launch("m1", at: 21), .wait(seconds: 45), .stopService])
        await play.take([.setDefect("m1", .rejectsLogin), .announce(release)])
        _ = await play.maintainOnce()
        await play.take([.setDefect("m1", nil)])
        #expect(await play.world.hostWithout(release)?.hasPrefix("m1 has kubelet") == true)
        #expect(await play.maintainOnce())
        #expect(await play.world.hostWithout(release) == nil)
      }
    }
    #expect(result.violations.isEmpty, "\(result.log.joined(separator: "\n"))")
  }
}
