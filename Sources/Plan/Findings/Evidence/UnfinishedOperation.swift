// SPDX-License-Identifier: Apache-2.0

package import PKI

/// A key that a rotation replaces.
package enum RotatedKey: Sendable, Hashable {
  case authority(AuthorityName)
  case secrets, tokens

  package var authority: AuthorityName? {
    if case .authority(let name) = self { name } else { nil }
  }
}

/// The names are a part of `state.json`.
extension RotatedKey: RawRepresentable, Codable {
  package var rawValue: String {
    switch self {
    case .authority(let name): "\(name.rawValue)-ca"
    case .secrets: "secrets"
    case .tokens: "tokens"
    }
  }

  package init?(rawValue: String) {
    let all: [Self] = AuthorityName.allCases.map(Self.authority) + [.secrets, .tokens]
    guard let key = all.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = key
  }
}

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
  /// `state recover`; without `hasAccess`, the servers may still reject the operator.
  case recovery(hasAccess: Bool)
  case revocation(command: String)
  case rotation(RotatedKey)
  /// `booting` lists the `pending` hosts that were told to reboot.
  case reboot(command: String, pending: [String], booting: [String])
  case up(upgradingTo: String?)
  /// A run found a regression on `host` after changing it.
  case stop(host: String, regressions: [String])
  /// `adopt` has found services that `up` has yet to replace.
  case takeover
  /// The maintenance service has begun a patch or reboots.
  case patch
  case haltedPatch(reason: String?)

  package var isRestore: Bool { if case .restore = self { true } else { false } }
  var stopsCluster: Bool { if case .restore(_, .stopped) = self { true } else { false } }

  /// Whether keys that should be refused may work until it has finished.
  var retiresKeys: Bool {
    switch self {
    case .recovery, .revocation, .rotation: true
    case .restore, .reboot, .up, .stop, .takeover, .patch, .haltedPatch: false
    }
  }

  /// Whether `status` reports the operation by itself, and not as a part of one among `all`.
  func isReported(among all: [Self]) -> Bool {
    all.allSatisfy { other in
      switch (self, other) {
      case (.up, .restore), (.up, .recovery), (.up, .revocation), (.up, .rotation): false
      case (.rotation, .revocation), (.takeover, .up): false
      // The rules for the maintenance service report patches.
      case (.patch, _), (.haltedPatch, _): false
      default: true
      }
    }
  }

  /// The command that continues it.
  package var command: String {
    switch self {
    case .restore(let command, _), .revocation(let command), .reboot(let command, _, _): command
    case .recovery: "kubewright state recover"
    case .rotation(.authority(let name)): "kubewright certs rotate-ca \(name.rawValue)"
    case .rotation(.secrets): "kubewright secrets rotate-key"
    case .rotation(.tokens): "kubewright tokens rotate-key"
    case .up, .stop, .takeover: "kubewright up"
    case .patch: "kubewright maintain"
    case .haltedPatch: "kubewright maintain --resume"
    }
  }

  package var summary: String {
    switch self {
    case .restore(_, .stopped): "a restore is unfinished, and the cluster is stopped"
    case .restore: "a restore is unfinished; etcd's data is restored"
    case .recovery: "the rotation of the lost CAs, whose certificates may still work, is unfinished"
    case .revocation: "the rotation of the keys of a revoked host or operator is unfinished"
    case .rotation(.authority(let name)): "the rotation of the \(name.rawValue) CA is unfinished"
    case .rotation(.secrets): "the rotation of the encryption key for Secrets is unfinished"
    case .rotation(.tokens): "the rotation of the token signing key is unfinished"
    case .takeover: "the takeover of the adopted cluster is unfinished"
    case .patch: "an automatic patch is unfinished"
    case .haltedPatch: "automatic patches have halted"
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
  /// Another operator has stored a newer record, which only `state pull` can bring here.
  case outdated

  var isRunning: Bool { if case .running = self { true } else { false } }
}
