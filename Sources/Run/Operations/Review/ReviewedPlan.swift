// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
import Spec
import Values

/// A saved plan that was verified to match a session's spec and files.
package struct ReviewedPlan: Sendable {
  let agreement: ApprovedChanges
  private let file: String
  let contents: ReferencedFiles

  /// Reads no host.
  /// - Throws: `Failure` (`state`) if `plan`, which `file` holds, was made from other input.
  package init(_ plan: SavedPlan, from file: String, for session: ClusterSession) async throws {
    let cluster = session.cluster
    self.file = file
    contents = try await ReferencedFiles(of: session.cluster)
    let record: StateRecord = try session.state.read()
    let continues: Bool = record.unfinishedRun != nil && record.agreedSpec == session.specText
    agreement = continues ? plan.continuedAgreement : plan.agreement
    guard plan.cluster == cluster.name else {
      throw refusal(
        "the plan is for the cluster \(TerminalText.escape(plan.cluster)), not for \(cluster.name)"
      )
    }
    guard plan.spec == Digest(of: session.specText ?? "") else {
      throw refusal("the spec has changed since the plan was saved")
    }
    guard let seal = plan.files else {
      if contents.isEmpty { return }
      throw refusal("it does not cover the files that the spec names")
    }
    let key = session.sealKey
    guard key != nil || seal.method == .scrypt else {
      throw Failure(
        .state,
        "cannot check \(file), because the state directory has no keys",
        remedy: "run `kubewright state pull` first"
      )
    }
    guard try contents.matches(seal, key: key) else {
      throw refusal(
        "a file that the spec names, or the admin's key, has changed since the plan was saved"
      )
    }
    // A plan does not show the old value of a secret, so check separately that it would not
    // overwrite files that another run has applied since.
    if let applied = record.agreedFiles,
      applied.hidden(by: key) != plan.formerFiles?.hidden(by: key),
      try !contents.matches(applied, key: key)
    {
      throw refusal("another run has applied other files since the plan was saved")
    }
  }

  func refusal(_ why: String, hasBegun: Bool = false) -> Failure {
    Failure(
      .state,
      hasBegun
        ? "the rest of the run is not in \(file), so it stops here; completed steps are kept"
        : "the plan is no longer the one in \(file), so it was not applied",
      why: why,
      remedy: "review the new plan: kubewright plan --save \(Shell.quote(file))"
    )
  }
}
