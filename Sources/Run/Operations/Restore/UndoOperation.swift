// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
import Spec
import Values

/// Rolls back to the previous data while a restore has the cluster stopped.
package struct UndoOperation: Sendable {
  private let session: ClusterSession
  private let timeout: Duration

  package init(_ session: ClusterSession, timeout: Duration) {
    self.session = session
    self.timeout = timeout
  }

  /// Runs the steps, unless `agrees` throws.
  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run(agrees: ([Step]) async throws -> Void) async throws {
    _ = try await session.perform(.undoRestore, timeout: timeout) {
      try await Self($0, timeout: timeout).plan()
    } agrees: {
      try await agrees($0)
      return true
    }
  }

  private func plan() async throws -> Procedure<[Step]> {
    let record: RestoreRecord = try stoppedRestore()
    let found: ObservedCluster = try await RestoreObserver(session.stateReader).observeForUndo()
    let steps: [Step] = RestoreOrder(found.observedState, record).undoing
    let applier: Applier = Applier(found, session.stateReader, timeout: timeout)
    let wait: ProcedureStep = ProcedureStep("wait for the API", .reads) {
      await VolumeRestore(session).discard(record.volumes ?? [])
      await session.events(.note("the previous data is restored, and the services start"))
      await session.events(
        .note("servers have their previous settings; correct the spec before `kubewright up`")
      )
      for host in found.observedState.skipped.keys.sorted() {
        await session.events(.note("warning: \(host) does not answer: run `kubewright up` later"))
      }
      guard record.hadAPI else { return }
      try await applier.healthCheck.until("the API serves the previous data", host: nil) {
        try await found.clients.withAnyAPI { _ in nil }
      }
      await session.events(
        .note(
          """
          the API is available; controllers and proxies follow, and `kubewright verify` checks them
          """
        )
      )
    }
    return Procedure(plan: steps, steps: [ProcedureStep(applying: steps, with: applier), wait])
  }

  private func stoppedRestore() throws -> RestoreRecord {
    let record: RestoreRecord? = try session.state.read().unfinishedRestore
    guard let record, record.phase == .stopped else {
      let directory: String = record?.previousData ?? "/var/lib/etcd/replaced-DATE"
      throw Failure(
        .state,
        "this state directory has no restore that can be undone",
        remedy: "to go back to the data from before a restore, run `kubewright restore --from "
          + "HOST --snapshot \(directory)/snap/db`"
      )
    }
    guard session.fleet[record.seed] == nil else { return record }
    throw Failure(
      .state,
      "cannot undo the restore without \(record.seed)",
      why: "it may come back with the restored data, beside the previous cluster",
      remedy:
        "put it back into the spec; if it is lost, `kubewright restore --from HOST` continues "
        + "with the previous data of another member"
    )
  }
}
