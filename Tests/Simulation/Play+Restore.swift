// SPDX-License-Identifier: Apache-2.0

import Spec

extension Play {
  mutating func save(_ command: Command, _ faults: World.Faults, as step: Step) async {
    guard let cluster else { return }
    await world.mark()
    await world.begin(with: faults)
    let outcome = await run(command, cluster)
    await world.begin(with: World.Faults())
    result.log.append("\(step): \(outcome)")
    var marks: Set<Int>?
    for member in cluster.hosts(with: .etcd) where marks == nil {
      marks = await world.marks(on: member.name)
    }
    guard outcome == .applied, let marks else { return }
    kept = marks
    if command == .backUp { owner = owner.keepingBackup(with: marks, clock) }
  }

  @discardableResult
  mutating func restore(
    _ command: Command,
    with marks: Set<Int>,
    _ faults: World.Faults = World.Faults(),
    as step: Step
  ) async -> SimulatedOperator.Outcome? {
    let former = kept
    kept = marks
    let clusters = await world.etcds.count
    let before = await world.state
    let outcome = await up(step, faults, command)
    // It has refused at once. Data that is set aside is from another restore.
    if case .failed = outcome, await world.state == before {
      kept = former
      return outcome
    }
    let isSetAside = await world.isSetAside
    let isNew = await world.etcds.count > clusters
    if outcome == .applied || outcome == .killed || isSetAside || isNew {
      forgotten.formUnion(Simulation.hosts.filter { roles[$0] == nil })
    }
    // Once etcd works with the restored data, `up` does the rest.
    let isRestored = isNew && !isSetAside
    if outcome == .applied || isRestored {
      interrupted = nil
    } else {
      kept = former
      // It may have refused at once, while another restore still has to come to its end.
      if outcome == .killed || interrupted == nil {
        interrupted = isSetAside ? (command, marks) : nil
      }
    }
    return outcome
  }
}
