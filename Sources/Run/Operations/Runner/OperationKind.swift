// SPDX-License-Identifier: Apache-2.0

package import Findings
import PKI
import Planner
import Values

/// An operation that changes a cluster, as far as the runner tells operations apart.
package enum OperationKind: Sendable, Hashable {
  case up
  /// Renews the certificates that are due.
  case renew
  /// Removes the members of open groups that are gone, and finishes joins that have begun.
  case changeMembers
  /// Accepts the announcement of a machine.
  case join
  case reboot
  /// Begins an automatic patch, or the reboots that updates need.
  case patch
  case finishPatch
  case reset
  case restore
  case undoRestore
  case recover
  case rotate(RotatedKey)
  /// `certs rotate-ca` after a CA has expired, when nothing else can work.
  case replaceExpiredCAs
  /// Renews certificates before they are due.
  case reissue
  case revoke
  case defragment
  /// Restores or moves the volumes of claims.
  case changeVolumes
  /// Changes only the state, such as `state share`.
  case editState

  /// The name that others see while they wait for the lock.
  var name: String {
    switch self {
    case .up: "up"
    case .renew, .reissue: "certs renew"
    case .changeMembers, .join: "a change of members"
    case .reboot: "reboot"
    case .patch, .finishPatch: "an automatic patch"
    case .reset: "reset"
    case .restore, .undoRestore: "restore"
    case .recover: "state recover"
    case .rotate, .replaceExpiredCAs: "a rotation"
    case .revoke: "revoke"
    case .defragment: "etcd defragment"
    case .changeVolumes: "volume"
    case .editState: "a change of the state"
    }
  }

  /// Whether it works from the spec that was applied last, which its command reads before the lock.
  var followsAppliedSpec: Bool { [.renew, .reboot, .defragment, .changeVolumes].contains(self) }

  /// The operation to which a run with this intent belongs.
  init(_ intent: Intent) {
    self =
      switch intent {
      case .up, .rotate: .up
      case .renew: .renew
      case .admit: .changeMembers
      case .backUp: .editState
      case .reset: .reset
      case .reboot: .reboot
      case .restore, .startRestored, .finishRestore: .restore
      case .recover: .recover
      }
  }
}
