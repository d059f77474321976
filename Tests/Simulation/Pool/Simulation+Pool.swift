// SPDX-License-Identifier: Apache-2.0

import Values

/// Sequences with an open group.
extension Simulation {
  /// Runs `story` in a new cluster whose service runs; afterwards the group must settle.
  ///
  /// Each sleep of an operation takes at least `pace`, because polling costs most of the time.
  package static func runPool(
    servers: [String] = ["a"],
    pace: Duration = .seconds(30),
    _ story: @escaping @Sendable (PoolPlay) async -> Void
  ) async -> Result {
    await $keepsRecordsInMemory.withValue(true) {
      await inScratch(on: SerialScheduler(shortestSleep: pace, start: .now())) { directory in
        guard let play = PoolPlay(servers: servers, directory: directory) else {
          return Result(violations: [Violation(invariant: .finishes, detail: "no control plane")])
        }
        await play.begin()
        await story(play)
        return await play.end()
      }
    }
  }

  /// Runs the random sequence of a seed; odd seeds have three control planes.
  ///
  /// The log of a finding lists its steps.
  package static func explorePool(seed: UInt64) async -> Outcome {
    let servers = seed.isMultiple(of: 2) ? ["a"] : ["a", "b", "c"]
    let steps = PoolStep.sequence(seed: seed, servers: servers)
    let result = await runPool(servers: servers) { await $0.take(steps) }
    let finding = Finding(seed: seed, steps: [], result: result)
    return Outcome(count: 1, findings: result.violations.isEmpty ? [] : [finding])
  }
}
