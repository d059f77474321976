// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Essentials
import PKI
import Platform
import Spec
import TestSupport
import Values

/// Runs the real commands against simulated machines, and checks what must never happen.
package enum Simulation {
  /// The result of a sequence.
  package struct Result: Sendable {
    package var violations: [Violation] = []
    /// Each run of `up`, with its outcome.
    package var log: [String] = []
    /// The errors of the runs after all machines worked again, which were followed.
    package var refusals: [String] = []
    /// The events and runs in the form that `scripts/simulate-on-lab` repeats.
    package var script: [String] = []

    var worst: Invariant? { Invariant.allCases.first(where: violations.map(\.invariant).contains) }

    /// How the worst violation begins; its rest may have paths and counts.
    var symptom: Substring? { violations.first { $0.invariant == worst }?.detail.prefix(16) }
  }

  /// A sequence that broke an invariant, as short as possible.
  package struct Finding: Sendable, CustomStringConvertible {
    package var seed: UInt64?
    package var steps: [Step]
    package var result: Result

    package var description: String {
      ((seed.map { ["seed \($0):"] } ?? []) + result.violations.map(\.description)
        + steps.map { "  \($0)" } + ["  log:"] + result.log.map { $0.indented(by: 4) })
        .joined(separator: "\n")
    }
  }

  /// What many sequences have found.
  package struct Outcome: Sendable {
    package var count = 0
    package var findings: [Finding] = []
    /// The errors that remained at their ends.
    package var refusals: [String] = []
    /// How many commands have followed a cut because the table refuses them, or because they
    /// continue its work.
    package var followers: (refused: Int, continuing: Int) = (0, 0)

    mutating func add(_ result: Result, of steps: [Step], seed: UInt64?) async {
      count += 1
      refusals += result.refusals
      guard let worst = result.worst else { return }
      // Sequences of one seed often fail for one reason, and shortening takes long.
      let isKnown = findings.contains { $0.result.worst == worst }
      let whole = Finding(seed: seed, steps: steps, result: result)
      findings.append(isKnown ? whole : await shortest(whole))
    }

    package mutating func add(_ other: Outcome) {
      count += other.count
      findings += other.findings
      refusals += other.refusals
    }
  }

  /// Whether state directories keep their records in memory, which is faster than their real files.
  @TaskLocal package static var keepsRecordsInMemory = false

  package static let hosts = ["a", "b", "c", "d", "e"]

  /// Runs the random sequences of a seed, and brings each to an end.
  ///
  /// 30 of them share their beginnings: two follow each round of changes, four rounds long. Even
  /// seeds have clusters in use. Odd ones also cut a random operation off at each of its steps.
  /// Two more sequences have an outage, and a lost state directory.
  package static func explore(seed: UInt64) async -> Outcome {
    // Some seeds show that the files keep all that matters.
    await $keepsRecordsInMemory.withValue(!seed.isMultiple(of: 10)) {
      var outcome = await inScratch { directory in
        var generator = SeededGenerator(seed: seed)
        var tree = Tree(seed: seed, directory: directory)
        var play = SequenceRunner(directory: "\(directory)/0")
        let steps =
          tree.isInUse
          ? Step.beginningInUse(hosts, using: &generator) : Step.beginning(hosts, using: &generator)
        for step in steps { await play.take(step) }
        await tree.grow(from: play, after: steps, rounds: 4, using: &generator)
        return tree.outcome
      }
      for steps in [outage(seed: seed), lostDirectory(seed: seed)] {
        await outcome.add(run(steps), of: steps, seed: seed)
      }
      guard !seed.isMultiple(of: 2) else { return outcome }
      var generator = SeededGenerator(seed: ~seed)
      let (before, operation, after) = Step.aroundOperation(
        hosts,
        isInUse: seed % 8 == 7,
        using: &generator
      )
      outcome.add(await cutEverywhere(operation, following: before, followedBy: after, seed: seed))
      return outcome
    }
  }

  /// The sequences of a seed.
  private struct Tree {
    let seed: UInt64
    let directory: String
    var outcome = Outcome()

    var isInUse: Bool { seed.isMultiple(of: 2) }

    mutating func grow(
      from play: SequenceRunner,
      after steps: [Step],
      rounds: Int,
      using generator: inout SeededGenerator
    ) async {
      guard rounds > 0 else { return }
      // The last user of a play needs no copy.
      for isLast in [false, true] {
        let round =
          isInUse ? Step.roundInUse(hosts, using: &generator) : Step.round(hosts, using: &generator)
        let count = outcome.count + 1
        var next = isLast ? play : await play.copy(in: "\(directory)/\(count)")
        for step in round { await next.take(step) }
        let ending = rounds == 1 ? next : await next.copy(in: "\(directory)/\(count)-end")
        let result = await ending.end()
        await outcome.add(result, of: steps + round, seed: seed)
        guard result.violations.isEmpty else { continue }
        await grow(from: next, after: steps + round, rounds: rounds - 1, using: &generator)
      }
    }
  }

  /// Leaves out steps as long as the sequence still breaks the same invariant in the same way.
  private static func shortest(_ whole: Finding) async -> Finding {
    var finding = whole
    for size in [6, 1] {
      for start in stride(from: 0, to: finding.steps.count, by: size).reversed() {
        let fewer = Array(finding.steps.prefix(start) + finding.steps.dropFirst(start + size))
        let again = await run(fewer)
        guard again.worst == whole.result.worst, again.symptom == whole.result.symptom else {
          continue
        }
        finding.steps = fewer
        finding.result = again
      }
    }
    if getenv("SHOW") != nil {
      _ = await SimulatedOperator.$isShown.withValue(true) { await run(finding.steps) }
    }
    return finding
  }

  /// Runs a sequence; afterwards all machines work, and `up` must come to an end.
  package static func run(_ steps: [Step]) async -> Result {
    await inScratch { directory in
      var play = SequenceRunner(directory: directory)
      for step in steps { await play.take(step) }
      return await play.end()
    }
  }

  /// Runs `body` on a lane, with a directory that is in memory if possible: runs write many small files.
  static func inScratch<Value: Sendable>(
    on lane: SerialScheduler = SerialScheduler(),
    _ body: @escaping @Sendable (String) async -> Value
  ) async -> Value {
    let base = access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp"
    let directory = "\(base)/kubewright-simulation-\(getpid())-\(UInt64.random(in: 0 ... .max))"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    // Runs seal the spec's files with scrypt, which would take most of the time.
    return await Sensitive.$digestWork.withValue(8) {
      await lane.run { await body(directory) }
    }
  }
}
