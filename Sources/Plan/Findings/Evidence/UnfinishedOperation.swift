// SPDX-License-Identifier: Apache-2.0

/// An operation that started but did not finish, according to the state directory.
package enum UnfinishedOperation: Sendable, Equatable {
  package enum RestoreProgress: Sendable {
    /// The cluster is stopped, and only a restore may start it.
    case stopped
    /// The API serves, and other services have yet to start.
    case dataIsBack
    /// All services were started, so a service that is down has a separate fault.
    case started
  }

  case restore(command: String, RestoreProgress)
  /// `of` names the CA or the key.
  case rotation(of: String, command: String)
  /// `booting` lists the `pending` hosts that were told to reboot.
  case reboot(command: String, pending: [String], booting: [String])
  case up(upgradingTo: String?)
  /// A run found a regression on `host` after changing it.
  case stop(host: String, regressions: [String])

  package var isRestore: Bool { if case .restore = self { true } else { false } }
  var stopsCluster: Bool { if case .restore(_, .stopped) = self { true } else { false } }

  /// The command that continues it.
  var command: String {
    switch self {
    case .restore(let command, _), .rotation(_, let command), .reboot(let command, _, _): command
    case .up, .stop: "kubewright up"
    }
  }

  var summary: String {
    switch self {
    case .restore(_, .stopped): "a restore is unfinished, and the cluster is stopped"
    case .restore: "a restore is unfinished; the data is restored"
    case .rotation(let subject, _): "the rotation of \(subject) is unfinished"
    case .reboot(_, let pending, _):
      "a reboot is unfinished on \(pending.prefix(5).joined(separator: ", "))"
        + (pending.count > 5 ? " and \(pending.count - 5) more" : "")
    case .up(let release?): "the upgrade to \(release) is unfinished"
    case .up(nil): "a change of the cluster is unfinished"
    case .stop(let host, let regressions):
      "the last run has stopped at \(host): \(regressions.joined(separator: "; "))"
    }
  }
}

/// The activity of other runs, according to the locks and the shared state.
package enum Activity: Sendable, Equatable {
  case idle
  /// `by` is nil for a run with this state directory.
  case running(by: String?)
  /// Another operator has stored a newer record, so this machine's record is outdated.
  case outdated

  var isRunning: Bool { if case .running = self { true } else { false } }
}
