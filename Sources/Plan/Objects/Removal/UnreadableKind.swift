// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Planner
package import Values

/// A kind of the ApplySet whose objects the API server cannot list.
///
/// This does not block a plan: the run may repair the kind's conversion webhook, or the webhook may
/// be permanently gone.
package struct UnreadableKind: Sendable {
  private let kind: GroupKind
  private let why: String

  /// Returns nil if the list has failed for another reason.
  package init?(_ kind: GroupKind, listFailure failure: Failure) {
    // The API server's watch cache for such a kind never fills, so listing it may keep returning
    // 429.
    guard failure.isServerError || failure.status == 429 else { return nil }
    self.kind = kind
    why = TerminalText.escape(failure.why ?? failure.what)
  }

  private var name: String { TerminalText.escape(kind.description) }

  var warning: String {
    "the plan neither removes nor hands over objects of the kind \(name), because the API server "
      + "cannot list them (\(why)): repair the webhook or service of that kind, and run "
      + "`kubewright up`; until then, do not change a chart that has such objects"
  }

  /// - Throws: `Failure` (`step`) if one of the planned `removals` is of this kind.
  package func refuse(_ removals: [ObjectChange]) throws {
    guard let removal = removals.first(where: { kind.has(identity: $0.identity) }) else { return }
    throw Failure(
      .step,
      "cannot change \(removal.name) as planned: the API server cannot list the kind \(name)",
      why: why,
      remedy: Remedy("repair the webhook or service of that kind, and \(.runAgain)")
    )
  }
}
