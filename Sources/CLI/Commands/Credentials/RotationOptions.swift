// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Planner

/// The options of the commands that replace credentials.
struct RotationOptions: ParsableArguments {
  @Flag(name: .shortAndLong, help: "Apply the plan without asking.")
  var yes: Bool = false

  @Flag(help: "Only show the plan.")
  var dryRun: Bool = false

  @OptionGroup var losses: NoDestroyOption

  @OptionGroup var lock: LockOption

  @OptionGroup var tolerated: TolerateOption

  @OptionGroup var detail: VerboseOption

  /// Shows the plan, asks for confirmation, and runs the rotation; `success` gets the number of
  /// secrets that a new key encrypts.
  /// - Throws: `Declined`, and the errors of `up`.
  func run(
    _ rotation: Rotation,
    _ session: ClusterSession,
    _ spec: SpecOptions,
    _ console: Console,
    passphrase: PassphraseOptions? = nil,
    success: (Int) -> String
  ) async throws {
    await detail.apply(to: console, usual: .phases)
    var operation = RotationOperation(
      session.tolerating(tolerated.names),
      rotation,
      timeout: spec.healthLimit,
      allowsLosses: !losses.noDestroy
    )
    if let passphrase { operation.newPassphrase = { try passphrase.new() } }
    let result: RotationOperation.Result? = try await operation.run { plan in
      await console.show(plan: plan.lines(isVerbose: detail.verbose), isResult: dryRun)
      if losses.noDestroy { try plan.requireNoLosses() }
      guard !dryRun else { return false }
      if !console.asks(yes) { try plan.pending?.requireNoSideEffects() }
      try await console.require("Apply this plan?", yes)
      return true
    } agreesToMore: {
      try await console.agrees(to: $0, yes)
    }
    guard let result else { return }
    let manualSteps: [PlanLine] = result.plan.manualSteps
    if !manualSteps.isEmpty { await console.out(plan: manualSteps) }
    for notice in result.plan.userDataNotice { await console.say(notice) }
    try await result.outcome.report(.text, console, achieved: "has replaced the credentials")
    await console.say(success(result.secrets))
  }
}
