// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
import Values

/// Checks each plan of a run against what the user has agreed to, and asks about anything else.
package actor Approval {
  private enum Source {
    case user
    case file(ReviewedPlan)
  }

  static let declined = Failure(
    .state,
    "you have declined the rest of the run; completed steps are kept",
    remedy: Remedy("correct the spec, then \(.runAgain)")
  )

  private var agreement: ApprovedChanges
  /// The files from which the agreed plans were made; each plan reads them again.
  private var files: ReferencedFiles?
  private let source: Source
  private let allowsLosses: Bool
  let agrees: ApplyOperation.Consent

  /// `agrees` shows a plan and asks for confirmation; `agreement` is what the user has already
  /// approved.
  package init(
    of agreement: ApprovedChanges = .nothing,
    allowsLosses: Bool = true,
    agrees: @escaping ApplyOperation.Consent
  ) {
    self.agreement = agreement
    self.allowsLosses = allowsLosses
    self.agrees = agrees
    source = .user
  }

  /// Allows the saved plan and nothing else; `show` gets the first plan of the run.
  package init(
    of saved: ReviewedPlan,
    allowsLosses: Bool = true,
    show: @escaping @Sendable (ClusterPlan) async -> Void
  ) {
    agreement = saved.agreement
    files = saved.contents
    self.allowsLosses = allowsLosses
    source = .file(saved)
    agrees = { plan in
      await show(plan)
      return true
    }
  }

  /// How plans identify binaries: by content for a saved plan, so that source and cache do not
  /// matter.
  var naming: MemberNaming { if case .file = source { .content } else { .archive } }

  /// Remembers the files before the first plan reads them, so that a later edit needs approval.
  func begin(with present: ReferencedFiles?) { files = files ?? present }

  /// Returns whether `plan` may run after the `earlier` plans.
  /// - Throws: `Failure` (`state`) for a loss that is not allowed, for anything that a saved plan
  ///   lacks, and if the user declines after the run has begun.
  func allows(
    _ plan: ClusterPlan,
    from present: ReferencedFiles? = nil,
    after earlier: [ClusterPlan],
    events: EventSink
  ) async throws
    -> Bool
  {
    if !allowsLosses { try plan.requireNoLosses() }
    begin(with: present)
    let isEdited = present != nil && present != files
    let news =
      (isEdited ? ["changed: a file that the spec names"] : [])
      + agreement.news(in: plan, after: earlier)
    let list = (news.prefix(40) + (news.count > 40 ? ["and \(news.count - 40) more"] : []))
      .joined(separator: "\n")
    if case .file(let saved) = source {
      guard news.isEmpty else { throw saved.refusal(list, hasBegun: !earlier.isEmpty) }
      if earlier.isEmpty, !plan.isEmpty { return try await agrees(plan) }
    }
    let isFirst = agreement == .nothing && !plan.isEmpty
    guard isFirst || !news.isEmpty else {
      await events(.follows(plan))
      return true
    }
    if !isFirst {
      await events(.note("the next plan needs your approval, because of these changes:"))
      for line in list.split(separator: "\n") { await events(.note("  \(line)")) }
    }
    guard try await agrees(plan) else {
      if isFirst { return false }
      throw Self.declined
    }
    agreement.add(plan)
    if !isFirst { files = present ?? files }
    return true
  }
}
