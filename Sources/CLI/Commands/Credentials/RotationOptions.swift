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

  @OptionGroup var losses: LossOption

  @OptionGroup var tolerated: TolerateOption

  /// Shows the plan, asks, and runs it; `success` gets the number of secrets that a new key encrypts.
  /// - Throws: `Declined`, and the errors of `up`.
  func run(
    _ rotation: Rotation,
    _ session: ClusterSession,
    _ spec: SpecOptions,
    _ console: Console,
    success: (Int) -> String
  ) async throws {
    let operation = RotationOperation(
      session.tolerating(tolerated.names),
      rotation,
      timeout: spec.healthLimit,
      allowsLosses: !losses.noDestroy
    )
    let result: RotationOperation.Result? = try await operation.run { plan in
      await console.show(plan: plan.text, isResult: dryRun)
      if losses.noDestroy { try plan.pending?.requireNoLosses() }
      if !dryRun { try await console.require("Apply this plan?", yes) }
      return !dryRun
    } agreesToMore: {
      try await console.agrees(to: $0, yes)
    }
    guard let result else { return }
    try await result.outcome.report(.text, console)
    await console.say(success(result.secrets))
  }
}
