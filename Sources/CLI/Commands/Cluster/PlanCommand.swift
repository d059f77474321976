// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Planner
import Spec
import Values

struct PlanCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "plan",
    abstract: "Show what up would change, without changing anything.",
    discussion: """
      Connects to every host and shows each file, unit, setting and package that would change, in \
      this order. Hosts with the same changes appear together. Secrets appear only by name. A new \
      cluster or worker gets an overview, unless you pass --verbose, --why or --host.

        + created   ~ changed   - removed   > started   ! restarted   ^ reloaded
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(
    help: "Exit 0 if there is nothing to do, 2 if there are changes, 1 on an error or a leftover."
  )
  var detailedExitcode = false

  enum Format: String, ExpressibleByArgument, CaseIterable {
    case text
    case json
    case markdown
  }

  @Option(name: .shortAndLong, help: "Print text, json, or markdown for a pull request.")
  var output = Format.text

  @Option(help: ArgumentHelp("Also write the plan to a file for `up --plan`.", valueName: "file"))
  var save: String?

  @OptionGroup var losses: NoDestroyOption
  @OptionGroup var rebuilt: RebuildOption

  @Flag(help: "Omit the file diffs.")
  var brief = false

  @OptionGroup var detail: VerboseOption

  private var verbose: Bool { detail.verbose }

  @Option(
    help: ArgumentHelp("Show only this host (repeat for more).", valueName: "name"),
    completion: Completions.hosts
  )
  var host: [String] = []

  @Flag(help: "Show the reason for each change.")
  var why = false

  // Accepted because people who use `up --yes` also type `plan --yes`.
  @Flag(name: .shortAndLong, help: .hidden)
  var yes = false

  func validate() throws {
    guard save == nil || host.isEmpty else {
      throw ValidationError("--save cannot be combined with --host: `up` applies a whole plan")
    }
    guard !brief || !verbose else {
      throw ValidationError("--brief cannot be combined with --verbose")
    }
  }

  func run() async throws {
    let hasChanges: Bool
    do {
      hasChanges = try await execute { try await printPlan($0) }
    } catch let code as ExitCode where detailedExitcode && code.rawValue == 2 {
      // With this flag, 2 means changes, so an invalid spec exits 1 like any other error.
      throw ExitCode(1)
    }
    if detailedExitcode, hasChanges { throw ExitCode(2) }
  }

  /// Prints the plan, and returns whether it has changes.
  /// - Throws: `ExitCode(1)` if something does not work, so that scheduled runs report it.
  private func printPlan(_ console: Console) async throws -> Bool {
    await detail.apply(to: console)
    return try await arguments.spec.session(console, showsWarnings: true) { session in
      try session.requireHosts(host)
      var plan: ClusterPlan
      if let save {
        let result = try await PlanOperation(session, rebuilding: rebuilt.hosts).save()
        try result.saved.write(to: save)
        plan = result.plan
      } else {
        plan = try await PlanOperation(session, rebuilding: rebuilt.hosts).run()
      }
      var openGroups: OpenGroupPlan = OpenGroupPlan()
      if !session.cluster.openGroups.isEmpty, !plan.isFirst, host.isEmpty {
        do {
          openGroups = try await OpenGroupOperation(session, timeout: arguments.spec.healthLimit)
            .plan()
        } catch let error
          where error is Failure || error is Failures
        {
          plan.leftovers.append("cannot list the machines of open groups: \(error)")
        }
        plan.warnings += openGroups.lines + openGroups.notes.map(\.text)
      }
      // Leftovers fail the command only if the plan is empty, because applying changes may resolve
      // them.
      let meetsDamage =
        plan.meetsDamage || detailedExitcode && plan.isEmpty && !plan.leftovers.isEmpty
      if !host.isEmpty { plan = plan.part(of: host) }
      let shown: PlanDetail = verbose ? .everything : brief ? .brief : .changes
      switch output {
      case .json: await console.out(try jsonText(plan))
      case .markdown: await console.out(PlanMarkdown.render(plan, shown, reasons: why))
      case .text where PlanOverview.suits(plan) && !verbose && !why && host.isEmpty:
        await console.show(plan: PlanOverview.lines(plan), isResult: true)
      case .text:
        await console.show(plan: PlanText.lines(plan, shown, reasons: why), isResult: true)
      }
      if let save {
        await console.say("saved the plan; `kubewright up --plan \(Shell.quote(save))` applies it")
      }
      if plan.isEmpty, openGroups.changesMembers {
        await console.say("`kubewright up` would change only the members of open groups.")
      }
      if losses.noDestroy { try plan.requireNoLosses() }
      guard !meetsDamage else { throw ExitCode(1) }
      return !plan.isEmpty || openGroups.changesMembers
    }
  }
}
