// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Planner
import Spec

extension SequenceRunner {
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

  /// The restore that `status` would name.
  var unfinished: RestoreRecord? { try? owner.state.read().unfinishedRestore }

  @discardableResult
  mutating func restore(
    _ command: Command,
    _ faults: World.Faults = World.Faults(),
    as step: Step? = nil
  ) async -> SimulatedOperator.Outcome? {
    var marks = owner.backup?.marks
    if case .restoreFrom(let host, let isSnapshot) = command.withoutAgain {
      let stamp = unfinished?.phase == .stopped ? unfinished?.stamp : nil
      marks =
        isSnapshot
        ? await world.snapshotMarks(on: host) : await world.marks(on: host, stoppedAt: stamp)
    }
    let previous = kept
    let before = unfinished
    let id = try? owner.state.etcd().identity.id
    let isRepeat = interrupted == command && (command != .restoreBackup || marks == restoring)
    kept = []
    let outcome = await up(step ?? .run(command, killedAfter: nil), faults, command)
    kept = previous
    guard outcome == .applied || unfinished != nil || outcome == .killed else { return outcome }
    let isNew = await world.etcds.contains { $0.stamp != nil } || unfinished != nil
    if isNew, id != (try? owner.state.etcd().identity.id) {
      if isRepeat, let before, before.phase != .stopped {
        violate(.repeatsKeepWrites, "\(command)")
      }
      interrupted = command.withoutAgain
      restoring = marks ?? []
    } else if before == nil {
      return outcome
    }
    forgotten.formUnion(Simulation.hosts.filter { roles[$0] == nil })
    if unfinished?.phase != .stopped {
      kept = restoring
      hasOldKeys = false
    }
    if unfinished == nil { interrupted = nil }
    if outcome == .applied, let cluster {
      await world.checkData(on: cluster.hosts(with: .etcd).map(\.name), has: kept)
      await world.checkSecrets(of: cluster)
    }
    return outcome
  }

  /// Runs `--dry-run` or `--undo`, after which the cluster need not match the spec.
  mutating func withoutRestoring(_ command: Command, _ faults: World.Faults, as step: Step) async {
    guard let cluster, command != .dryRun(.restoreBackup) || owner.backup != nil else { return }
    let before = await world.state
    let record = try? owner.state.read()
    let hadValidation = await world.hosts.values.contains { !$0.disk.validations.isEmpty }
    let wasStopped = unfinished?.phase == .stopped
    await world.begin(with: faults, spec: cluster.hosts)
    let outcome = await run(command, cluster)
    await world.begin(with: World.Faults())
    result.log.append("\(step): \(outcome)")
    if wasStopped, unfinished == nil, !hasOldKeys { interrupted = nil }
    guard command != .undoRestore, outcome != .killed, !hadValidation else { return }
    if await world.state != before || record != (try? owner.state.read()) {
      violate(.dryRunsLeaveNothing, "\(outcome)")
    }
  }
}
