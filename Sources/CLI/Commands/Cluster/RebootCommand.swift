// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Planner

struct RebootCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "reboot",
    abstract: "Drain, update and reboot hosts, one after the other.",
    discussion: """
      Waits until each host works again, and stops at the first one that does not. After an \
      interruption or an error, run the same command again: it continues where it stopped. It \
      does not apply spec changes.
      """
  )

  static let runName: String? = "reboot"

  @OptionGroup var spec: SpecOptions

  @Argument(
    help: ArgumentHelp("Hosts of the spec (default: all).", valueName: "host"),
    completion: Completions.hosts
  )
  var hosts: [String] = []

  @Flag(help: "Reboot only hosts whose updates need it.")
  var ifNeeded = false

  @Flag(help: "Update all packages of each host before its reboot.")
  var update = false

  @Flag(help: "Only show the plan.")
  var dryRun = false

  @Flag(name: .shortAndLong, help: "Reboot without asking.")
  var yes = false

  @OptionGroup var lock: LockOption

  @OptionGroup var tolerated: TolerateOption

  @OptionGroup var detail: VerboseOption

  func run(_ console: Console) async throws {
    await detail.apply(to: console)
    let request = RebootRequest(hosts: hosts, isIfNeeded: ifNeeded, updates: update)
    try await spec.session(console, locking: lock, needsRelease: false, from: .applied) { session in
      let operation = RebootOperation(
        session.tolerating(tolerated.names),
        request,
        timeout: spec.healthLimit
      )
      let left: RunLeftovers = try await operation.run { plan in
        for warning in plan.warnings { await console.say("warning: \(warning)") }
        let steps = StepText.lines(plan.steps, isComplete: true)
        guard !steps.isEmpty else {
          await console.out("No host to reboot.")
          return !dryRun
        }
        let title: [PlanLine] = .section("Plan for \(plan.cluster)", plan.meaning)
        await console.show(plan: [PlanLine](sections: [title, steps]), isResult: dryRun)
        if !dryRun { try await console.require("Apply this plan?", yes) }
        return !dryRun
      }
      await left.show(console)
      guard left.summary == nil else { throw Incomplete() }
    }
  }
}
