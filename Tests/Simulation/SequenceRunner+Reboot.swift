// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Operations
import Planner
import Spec

extension SequenceRunner {
  /// Runs `reboot`, and once more if it was killed.
  mutating func reboot(_ faults: World.Faults, as step: Step) async {
    guard let cluster else { return }
    let before = await world.hosts
    let continues = (try? owner.state.read().reboot) != nil
    // As after `state pull`.
    try? FileManager.default.removeItem(atPath: owner.state.kubeconfig)
    await world.begin(with: faults, spec: cluster.hosts)
    var outcome = await run(.reboot, cluster)
    if outcome == .killed {
      await world.begin(with: World.Faults(), spec: cluster.hosts)
      outcome = await run(.reboot, cluster)
    }
    await world.begin(with: World.Faults())
    result.log.append("\(step): \(outcome)")
    if outcome == .applied { await expectEnd(ofWorkFor: .reboot) }
    for host in cluster.hosts.map(\.name) {
      let count = await (world.hosts[host]?.reboots ?? 0) - (before[host]?.reboots ?? 0)
      let isDue = outcome == .applied && !continues && before[host]?.disk.manifest.isEmpty == false
      if count > 1 || count == 0 && isDue { violate(.rebootsOnce, "\(host): \(count) times") }
      if count > 0, !FileManager.default.fileExists(atPath: owner.state.kubeconfig) {
        violate(.kubeconfigWritten, "\(outcome)")
      }
    }
  }
}
