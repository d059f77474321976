// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Planner

struct UpCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "up",
    abstract: "Create or change the cluster to match the spec: plan, confirm, apply, verify.",
    discussion: """
      Applies the plan in stages, and waits after each until the cluster is healthy. After an \
      interruption or an error, run it again: it continues where it stopped.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(name: .shortAndLong, help: "Apply the plan without asking.")
  var yes = false

  @Option(name: .shortAndLong, help: "Print text, or the applied plan as json.")
  var output: OutputFormat = .text

  @Flag(help: "Skip the checks of the running cluster at the end.")
  var noVerify = false

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, showsWarnings: true) { session in
      let operation = ApplyOperation(
        session,
        patience: arguments.spec.healthLimit,
        verifies: !noVerify
      ) { plan in
        await console.show(plan: PlanText.render(plan, .brief))
        return try await yes
          ? true : console.confirm("Apply this plan?", flag: "--yes")
      }
      let outcome = try await operation.run()
      try await outcome.report(output, console)
      guard case .applied(let plan, _, _) = outcome, !plan.credentials.isEmpty,
        let reminder = try await CertificatesOperation(session).reminder()
      else { return }
      await console.say(reminder)
    }
  }
}

extension ApplyOperation.Outcome {
  /// - Throws: `ExitCode(1)` if the user declined, a check failed, or a host was left out.
  func report(_ output: OutputFormat, _ console: Console) async throws {
    switch self {
    case .declined:
      await console.say("nothing was changed")
      throw ExitCode(1)
    case .unchanged(let plan, let leftOut):
      await console.out(output == .json ? try jsonText(plan) : PlanText.render(plan, .brief))
      guard let summary = leftOut.summary else { return }
      await console.say("error: \(summary)")
      throw ExitCode(1)
    case .applied(let plan, let checks, let leftOut):
      if output == .json { await console.out(try jsonText(plan)) }
      let report = CheckReport(checks)
      if !checks.isEmpty { try await report.show(console, output == .json ? nil : .text) }
      // kubectl needs the new certificate.
      if report.hasPassed, plan.credentials.contains(where: { $0.hasPrefix("admin:") }) {
        await console.say("for kubectl, run `kubewright kubeconfig --merge`")
      }
      if let summary = leftOut.summary {
        await console.say((["left out:"] + leftOut.reasons).joined(separator: "\n"))
        await console.say("error: \(summary)")
      }
      guard report.hasPassed, leftOut.summary == nil else { throw ExitCode(1) }
    }
  }
}
