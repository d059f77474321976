// SPDX-License-Identifier: Apache-2.0

package import Components
package import Planner

/// The progress of an operation.
package enum EngineEvent: Sendable {
  /// The hosts are contacted, so ssh may prompt on the terminal.
  case connecting
  /// A part of the reading that precedes every plan: `binaries`, `observe`, …
  case reading(String)
  /// A part of an operation: `save etcd`, `verify`, …
  case phase(String)
  case hostDone(phase: String, host: String)
  /// A plan that runs without a confirmation prompt, and that the user has not seen yet.
  case follows(ClusterPlan)
  /// `steps` is the number of `stepDone` events that follow for these hosts.
  case stageBegan(Stage, hosts: [String], steps: Int)
  case turnBegan(BatchPosition)
  /// A removal begins on hosts, with this many steps.
  case removalBegan(steps: Int)
  case transferring(TransferProgress)
  case uploadDone(host: String, name: String)
  /// A host's activity until its next `stepDone` or `stepFailed`: `installing iptables (apt)`.
  case stepBegan(host: String, activity: String)
  case stepDone(host: String, step: String)
  case stepFailed(host: String, step: String, message: String)
  /// A health check waits until `what` is true; `detail` says why it is not yet.
  case waiting(what: String, detail: String)
  /// Work on many objects has come this far.
  case counted(what: String, done: Int, total: Int)
  case healthCheckPassed(String)
  case note(String)
  /// The last phase has ended, and the service waits for its next job.
  case idle
}

/// Receives events from many tasks at the same time.
package typealias EventSink = @Sendable (EngineEvent) async -> Void
