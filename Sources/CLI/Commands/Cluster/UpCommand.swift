// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Findings
import Operations
import Planner
import Values

struct UpCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "up",
    abstract: "Create or change the cluster to match the spec: plan, confirm, apply, verify.",
    discussion: """
      Applies the plan in stages, and waits after each until the cluster is healthy. After an \
      interruption or an error, run it again: it continues where it stopped. It needs a passphrase \
      only once, to share the state with maintenance.service.
      """
  )

  static let runName: String? = "up"

  @OptionGroup var arguments: SpecArguments

  @Flag(
    name: .shortAndLong,
    help: "Apply the plan without asking, unless it destroys more than the edit removes."
  )
  var yes = false

  @OptionGroup var losses: NoDestroyOption

  @Option(name: .shortAndLong, help: "Print text, or the applied plan as json.")
  var output: OutputFormat = .text

  @Flag(help: "Skip the checks at the end, and those on nodes where kube-proxy is removed.")
  var noVerify = false

  @OptionGroup var detail: VerboseOption

  @Option(
    name: .customLong("plan"),
    help: ArgumentHelp(
      "Apply without asking, but only if the plan is still the one that `plan --save` wrote.",
      valueName: "file"
    )
  )
  var planFile: String?

  @OptionGroup var lock: LockOption
  @OptionGroup var passphrase: PassphraseOptions

  @OptionGroup var tolerated: TolerateOption
  @OptionGroup var rebuilt: RebuildOption

  func run(_ console: Console) async throws {
    await detail.apply(to: console)
    let saved = try planFile.map { (file: $0, plan: try SavedPlan(file: $0)) }
    try await arguments.spec.session(console, locking: lock, showsWarnings: true, isUp: true) {
      try await $0.exclusively(.up) {
        try await run(saved, ServiceSharing($0).draftingKey(passphrase: passphrase.new()), console)
      }
    }
  }

  private func run(
    _ saved: (file: String, plan: SavedPlan)?,
    _ session: ClusterSession,
    _ console: Console
  )
    async throws
  {
    // Update the members of open groups first, unless spec edits are pending, which must be
    // applied before that. With a saved plan, no new machines are admitted at all.
    let openGroups: OpenGroupOperation = OpenGroupOperation(
      session,
      timeout: arguments.spec.healthLimit
    )
    var early: Result<Void, Incomplete>?
    if saved == nil, openGroups.isReady {
      do { early = .success(try await changeMembers(openGroups, console)) } catch let error
        where error is Failure || error is Failures
      {
        // The plan that follows may fix this error.
        await console.say("warning: open groups must wait until the plan is applied: \(error)")
      } catch let error as Incomplete { early = .failure(error) }
    }
    let current: ClusterSession = try await session.current()
    // Defer these errors, so that a dead host or a failed check does not keep machines from joining.
    var failure: (any Error)?
    do { try await apply(saved, current, console) } catch let error
      where error is Incomplete || error is ChecksFailed
    { failure = error }
    let late: OpenGroupOperation = OpenGroupOperation(current, timeout: arguments.spec.healthLimit)
    // A run that has just shared the state has no lock on the servers; the service takes over.
    if saved == nil, early == nil, !ServiceSharing(current).hasDraftedKey, late.isReady {
      try await changeMembers(late, console)
    }
    if let failure { throw failure }
    try early?.get()
  }

  private func changeMembers(_ openGroups: OpenGroupOperation, _ console: Console) async throws {
    let failed: [MachineNote] = try await openGroups.run { plan in
      guard !losses.noDestroy || plan.removals.isEmpty else {
        let reason: String = "--no-destroy leaves the members of open groups as they are"
        await console.say("error: \(reason)")
        throw Incomplete(description: reason)
      }
      await console.say((["Open groups"] + plan.lines.map { "  \($0)" }).joined(separator: "\n"))
      do {
        return yes ? true : try await console.confirm("Change the members?", flag: "--yes")
      } catch let failure as Failure where failure.kind == .preflight {
        await console.say("error: \(failure)")
        throw Incomplete(description: failure.description)
      }
    }
    guard !failed.isEmpty else { return }
    for note in failed { await console.say("error: \(note.text)") }
    throw Incomplete(description: failed.map(\.text).joined(separator: "\n"))
  }

  private func apply(
    _ saved: (file: String, plan: SavedPlan)?,
    _ session: ClusterSession,
    _ console: Console
  ) async throws {
    let approval =
      if let (file, plan) = saved {
        Approval(
          of: try await ReviewedPlan(plan, from: file, for: session),
          allowsLosses: !losses.noDestroy
        ) { await console.propose($0) }
      } else {
        Approval(allowsLosses: !losses.noDestroy) {
          if yes { try session.requireNoSilentRollback(by: $0) }
          return try await console.agrees(to: $0, yes)
        }
      }
    let operation = ApplyOperation(
      session.tolerating(tolerated.names),
      timeout: arguments.spec.healthLimit,
      verifies: !noVerify,
      approval: approval
    )
    let outcome: ApplyOperation.Outcome
    do {
      outcome = try await operation.run(
        rebuilding: rebuilt.hosts + (saved?.plan.rebuiltHosts ?? [])
      )
    } catch {
      // One failing chart must not keep the service from its work.
      if (try? session.state.read())?.agreedSpec == session.specText {
        try? await ServiceSharing(session).shareWithDraftedKey()
      }
      throw error
    }
    if case .declined = outcome {} else { try await ServiceSharing(session).shareWithDraftedKey() }
    try await OffsiteTrial(session, timeout: arguments.spec.healthLimit).adding(to: outcome)
      .report(output, console)
    guard case .applied(let plan, _, _) = outcome else { return }
    if !plan.credentials.isEmpty,
      let reminder = try await CertificatesOperation(session).reminder()
    {
      await console.say(reminder)
    }
    if plan.isFirst, let safety = await StatusOperation(session).safety() {
      await console.say(safety.text)
    }
  }
}

extension ApplyOperation.Outcome {
  /// - Throws: `Declined`, `ChecksFailed` or `Incomplete`.
  func report(_ output: OutputFormat, _ console: Console, achieved: String = Incomplete.usual)
    async throws
  {
    let report: CheckReport
    let leftOut: RunLeftovers
    switch self {
    case .declined: throw Declined()
    case .unchanged(var plan, let checks, let left):
      plan.leftovers = left.leftovers.map(\.description)
      report = CheckReport(checks)
      leftOut = left
      if output == .json {
        await console.out(try jsonText(plan))
      } else {
        await console.out(plan: PlanText.lines(plan, .brief))
      }
      if !checks.isEmpty { try await report.show(console, output == .json ? nil : .text) }
    case .applied(var plan, let checks, let left):
      plan.leftovers = left.leftovers.map(\.description)
      report = CheckReport(checks)
      leftOut = left
      if output == .json { await console.out(try jsonText(plan)) }
      if !checks.isEmpty { try await report.show(console, output == .json ? nil : .text) }
      // kubectl needs the new certificate.
      if report.hasPassed, plan.renewsAdmin || !plan.endingServers.isEmpty {
        await console.say("for kubectl, run `kubewright kubeconfig --merge`")
      }
      await left.show(console)
    }
    if let summary = leftOut.summary { await console.say("error: \(summary)") }
    let shown: String = (leftOut.reasons + [report.failures]).joined(separator: "\n")
    guard report.hasPassed else { throw ChecksFailed(description: shown) }
    guard leftOut.summary == nil else {
      throw Incomplete(
        achieved: achieved,
        description: shown,
        needsDiagnosis: leftOut.hasFailedHosts
      )
    }
  }
}

extension RunLeftovers {
  func show(_ console: Console) async {
    let sections: [(String, [String])] = [
      ("left out:", reasons), ("left over:", leftovers.map(\.description)),
      ("not restored:", lostVolumes.map(\.description)),
    ]
    for (title, items) in sections where !items.isEmpty {
      await console.say(([title] + items).joined(separator: "\n"))
    }
  }
}
