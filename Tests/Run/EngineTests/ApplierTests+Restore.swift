// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Engine
@testable import Planner

/// What the end of a restore leaves of a run that had stopped.
extension ApplierTests {
  /// Only `restore --undo` ends a restore in the phase `stopped`.
  @Test(arguments: [(RestoreRecord.Phase.started, "b"), (.serving, "b"), (.stopped, "abc")])
  func baselinesStayWhileTheirChangeIsOpen(phase: RestoreRecord.Phase, kept: String) async throws {
    let baselines = ["a": Baseline(.upgrade), "b": Baseline(.reboot), "c": Baseline(.spec)]
    try await with { state in
      try state.update { record in
        for (host, baseline) in baselines { record.set(baseline: baseline, of: host) }
      }
      let restore = try LastRestoreTests.restore(0, phase)
      let record = ObservedState.Record(
        directory: state.path,
        baselines: baselines,
        restore: restore
      )
      try await applier([], resources: [], state: state, record: record).applier
        .run([Step(action: .endRestore)])
      #expect(try state.read().baselines?.keys.sorted().joined() == kept)
    }
  }
}
