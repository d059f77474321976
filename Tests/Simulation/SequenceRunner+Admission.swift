// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import Operations
import PKI
import Spec

/// Takes from `OperationKind.admission` which commands follow an interrupted operation.
extension SequenceRunner {
  /// The work that the owner's directory has on record.
  var unfinishedWork: [UnfinishedOperation] {
    get async {
      guard let cluster else { return [] }
      return (try? await owner.withSession(cluster, "") { try $0.unfinishedOperations() }) ?? []
    }
  }

  /// Runs each command that the table refuses, or that continues `work`, in a copy of this play.
  ///
  /// `operation` is the step that was cut off. Returns the table's answer for each of these commands.
  mutating func followTable(
    during work: [UnfinishedOperation],
    of operation: Step,
    for purpose: Purpose?
  ) async
    -> [OperationKind.Admission]
  {
    var answers: [OperationKind.Admission] = []
    for (command, kind) in commands(after: operation) {
      let refusing: UnfinishedOperation? = work.first { kind.admission(during: $0) == .refused }
      guard refusing != nil || work.contains(where: kind.continues) else { continue }
      var play: SequenceRunner = await copy(in: "\(directory)-follower-\(answers.count)")
      answers.append(refusing == nil ? .continues : .refused)
      play.result = Simulation.Result()
      if let refusing {
        await play.expectRefusal(of: command, by: refusing)
      } else {
        // Only the revocation itself deletes the nodes of its hosts.
        if command == .up, case .run(.revoke(let hosts), _) = operation {
          play.forgotten.formUnion(hosts)
        }
        await play.take(.run(command, killedAfter: nil))
        await play.expectEnd(ofWorkFor: kind)
        await play.check(purpose)
      }
      result.violations += await play.result.violations + play.world.violations
    }
    return answers
  }

  /// Checks that no work is left that the last command continues.
  mutating func expectEnd(ofWorkFor kind: OperationKind) async {
    guard let left = await unfinishedWork.first(where: kind.continues) else { return }
    violate(.tableContinues, "\(left.summary) after \(result.log.suffix(1).joined())")
  }

  private mutating func expectRefusal(of command: Command, by work: UnfinishedOperation) async {
    guard let cluster else { return }
    let before: World.State = await world.state
    let record: StateRecord? = try? owner.state.read()
    let keys: SimulatedCredentials.State = owner.credentials.present
    let outcome: SimulatedOperator.Outcome = await run(command, cluster)
    // The error must name the way out, or the command has failed for another reason.
    guard case .failed(let error, _) = outcome, error.contains(work.command) else {
      return violate(.tableRefuses, "\(command), although \(work.summary): \(outcome)")
    }
    if await world.state != before || record != (try? owner.state.read())
      || keys != owner.credentials.present
    {
      violate(.tableRefuses, "\(command) has changed something, although \(work.summary)")
    }
  }

  /// Returns the commands of the simulation that the table knows, with the arguments of `operation`.
  private func commands(after operation: Step) -> [(Command, OperationKind)] {
    let cut: Command? = if case .run(let command, _) = operation { command } else { nil }
    let revoked: [String] = if case .revoke(let hosts) = cut { hosts } else { [] }
    let restore: Command = cut.flatMap { $0.isRestore ? $0 : nil } ?? .restoreBackup
    let hasExpired: Bool = [false, true].contains {
      !owner.credentials.expiredAuthorities(isReplaced: $0).isEmpty
    }
    let authorities: [(Command, OperationKind)] = AuthorityName.allCases.map {
      (.replaceAuthority($0), hasExpired ? .replaceExpiredCAs : .rotate(.authority($0)))
    }
    return authorities + [
      (.up, .up), (.renew, .renew), (.reboot, .reboot), (restore, .restore),
      (.undoRestore, .undoRestore), (.recover, .recover), (.replaceSecretsKey, .rotate(.secrets)),
      (.replaceTokenKey, .rotate(.tokens)), (.revoke(revoked), .revoke),
    ]
  }
}

extension OperationKind {
  fileprivate func continues(_ work: UnfinishedOperation) -> Bool {
    admission(during: work) == .continues
  }
}
