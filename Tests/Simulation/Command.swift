// SPDX-License-Identifier: Apache-2.0

package import PKI

/// What an operator runs.
package enum Command: Sendable, Equatable {
  case up
  /// `up --plan`, with the plan that was saved last.
  case upWithPlan
  /// `up --no-destroy`.
  case upWithoutDestroying
  /// `up --rebuild`.
  case rebuild(String)
  case replaceAuthority(AuthorityName)
  case replaceSecretsKey
  /// The key that signs the tokens of service accounts.
  case replaceTokenKey
  /// `revoke --host`; without hosts, `revoke --operator`.
  case revoke([String])
  /// Reboots all hosts.
  case reboot
  /// Renews the certificates that are due, with the spec that was agreed to last.
  case renew
  case backUp
  /// Makes a snapshot on each host of etcd.
  case saveSnapshots
  case restoreBackup
  /// Restores with the data of the member on this host, or with its newest snapshot.
  case restoreFrom(String, snapshot: Bool)
  /// A restore with `--again`.
  indirect case again(Command)
  /// A restore with `--dry-run`.
  indirect case dryRun(Command)
  case undoRestore
  /// `state recover`.
  case recover

  var withoutAgain: Command { if case .again(let restore) = self { restore } else { self } }

  var rebuilds: [String] { if case .rebuild(let host) = self { [host] } else { [] } }

  var isUp: Bool { [.up, .upWithPlan, .upWithoutDestroying].contains(self) || !rebuilds.isEmpty }

  var isRestore: Bool {
    if case .restoreFrom = withoutAgain { true } else { withoutAgain == .restoreBackup }
  }

  /// Whether it is a rotation or a restore, which writes what the spec says without a list.
  var isProcedure: Bool {
    if case .replaceAuthority = self { return true }
    if case .revoke = self { return true }
    return isRestore || [.replaceSecretsKey, .replaceTokenKey, .recover].contains(self)
  }
}
