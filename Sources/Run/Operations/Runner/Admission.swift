// SPDX-License-Identifier: Apache-2.0

import Engine
package import Findings
import Planner
import Values

extension OperationKind {
  /// Whether an operation may start while other work is unfinished.
  package enum Admission: Sendable {
    case allowed
    /// The operation is the one that finishes that work.
    case continues
    case refused
  }

  /// The table of what may start while something else is unfinished.
  ///
  /// No switch has a default, so a new operation or a new kind of work must answer for each pair.
  /// The record alone decides here; a `PreflightCheck` covers what only the hosts can tell.
  package func admission(during work: UnfinishedOperation) -> Admission {
    switch work {
    // Renewals and joins continue, unless the servers run another release than the spec has.
    case .up, .stop, .takeover:
      switch self {
      case .up: .continues
      case .patch: .refused
      case .renew, .changeMembers, .join, .reboot, .finishPatch, .reset, .restore, .undoRestore,
        .recover, .rotate, .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes,
        .editState:
        .allowed
      }
    case .reboot:
      switch self {
      case .reboot: .continues
      case .patch: .refused
      case .up, .renew, .changeMembers, .join, .finishPatch, .reset, .restore, .undoRestore,
        .recover, .rotate, .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes,
        .editState:
        .allowed
      }
    // Anything that starts a service would start it beside data that may be half replaced.
    case .restore(_, .stopped):
      switch self {
      case .restore, .undoRestore: .continues
      case .reset, .editState: .allowed
      case .up, .renew, .changeMembers, .join, .reboot, .patch, .finishPatch, .recover, .rotate,
        .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes:
        .refused
      }
    case .restore(_, .dataIsBack), .restore(_, .started):
      switch self {
      case .restore: .continues
      case .patch, .finishPatch: .refused
      case .up, .renew, .changeMembers, .join, .reboot, .reset, .undoRestore, .recover, .rotate,
        .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes, .editState:
        .allowed
      }
    // The keys may be incomplete. A restore is needed if etcd has lost its quorum too.
    case .recovery(hasAccess: false):
      switch self {
      case .recover: .continues
      case .reset, .restore, .undoRestore, .editState: .allowed
      case .up, .renew, .changeMembers, .join, .reboot, .patch, .finishPatch, .rotate,
        .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes:
        .refused
      }
    case .recovery(hasAccess: true):
      switch self {
      case .recover: .continues
      case .patch, .finishPatch, .rotate, .reissue, .revoke: .refused
      case .up, .renew, .changeMembers, .join, .reboot, .reset, .restore, .undoRestore,
        .replaceExpiredCAs, .defragment, .changeVolumes, .editState:
        .allowed
      }
    // A stolen machine could join under another name, and get the new keys.
    case .revocation:
      switch self {
      case .revoke: .continues
      case .join, .patch, .finishPatch, .rotate: .refused
      case .up, .renew, .changeMembers, .reboot, .reset, .restore, .undoRestore, .recover,
        .replaceExpiredCAs, .reissue, .defragment, .changeVolumes, .editState:
        .allowed
      }
    case .rotation(let key):
      switch self {
      case .rotate(let own): own == key ? .continues : .allowed
      case .patch, .finishPatch: .refused
      case .up, .renew, .changeMembers, .join, .reboot, .reset, .restore, .undoRestore, .recover,
        .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes, .editState:
        .allowed
      }
    case .patch:
      switch self {
      case .finishPatch: .continues
      case .patch: .refused
      case .up, .renew, .changeMembers, .join, .reboot, .reset, .restore, .undoRestore, .recover,
        .rotate, .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes, .editState:
        .allowed
      }
    case .haltedPatch:
      switch self {
      case .editState: .continues
      case .patch, .finishPatch: .refused
      case .up, .renew, .changeMembers, .join, .reboot, .reset, .restore, .undoRestore, .recover,
        .rotate, .replaceExpiredCAs, .reissue, .revoke, .defragment, .changeVolumes:
        .allowed
      }
    }
  }
}

extension UnfinishedOperation {
  /// The error for an operation that this work keeps from starting.
  var refusal: Failure {
    switch self {
    case .restore(let command, .stopped): RestoreRecord.stopped(by: command, .state)
    case .recovery:
      Failure(
        .state,
        "the recovery of the lost state directory is unfinished",
        remedy: "run `\(command)` again: it continues"
      )
    case .revocation: Failure(.state, "`\(command)` is unfinished", remedy: "run it again first")
    case .haltedPatch(let reason):
      Failure(.state, summary, why: reason, remedy: MaintenanceEvidence.haltRemedy)
    case .restore, .rotation, .reboot, .up, .stop, .takeover, .patch:
      Failure(.state, summary, remedy: "run `\(command)` first")
    }
  }
}

extension ClusterSession {
  /// Returns why the operation must not start now; nil if it may.
  func refusal(of operation: OperationKind) throws -> Failure? {
    guard
      let work = try unfinishedOperations().first(where: {
        operation.admission(during: $0) == .refused
      })
    else { return nil }
    // A restore that has only its volumes left can no longer be undone.
    let restore: RestoreRecord? = work.isRestore ? try state.read().unfinishedRestore : nil
    return restore?.phase == .serving && restore?.volumes != nil
      ? restore?.failure(.state) : work.refusal
  }
}
