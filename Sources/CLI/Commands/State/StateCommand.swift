// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Spec

struct StateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "state",
    abstract: "Share the cluster's keys with other operators, or recover from their loss.",
    subcommands: [ShareCommand.self, PullCommand.self, RecoverCommand.self]
  )
}

private struct ShareCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "share",
    abstract:
      "Keep the state directory on the control-plane hosts too, encrypted with a passphrase.",
    discussion: "Later commands store their changes there automatically."
  )

  @OptionGroup var arguments: SpecArguments
  @OptionGroup var passphrase: PassphraseOptions

  @OptionGroup var lock: LockOption

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, locking: lock, needsRelease: false, from: .validFile)
    { session in
      let secret = try passphrase.new()
      try await SharedState(session).begin(passphrase: secret)
      await console.say(
        "others can now run `kubewright state pull` with \(arguments.spec.path) and the passphrase"
      )
    }
  }
}

private struct PullCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "pull",
    abstract: "Get the shared state into a new directory, or after its passphrase has changed.",
    discussion: """
      From then on, every command starts from the newest version. If this directory has changes that \
      were never shared, and the hosts have a newer version, the command sets those changes aside.
      """
  )

  @OptionGroup var arguments: SpecArguments
  @OptionGroup var passphrase: PassphraseOptions

  @OptionGroup var lock: LockOption

  func run(_ console: Console) async throws {
    try await arguments.spec.session(
      console,
      locking: lock,
      needsRelease: false,
      addresses: .unneeded,
      from: .validFile
    ) {
      session in
      let version = try await SharedState(session).pull(passphrase: passphrase.existing())
      await console.say("\(session.state.path) has version \(version) of the shared state")
    }
  }
}

private struct RecoverCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Regain access to a running cluster after its state directory is lost.",
    discussion: """
      It needs only the spec and SSH. It reads the keys of tokens and Secrets from the control \
      planes, and replaces the CAs. Services restart host by host, and all workloads once. Data and \
      volumes stay. If the command is interrupted, run it again.
      """
  )

  static let runName: String? = "state recover"

  @OptionGroup var arguments: SpecArguments

  @Flag(help: "Discard the shared state on the hosts, because nobody can pull it.")
  var lostPassphrase: Bool = false

  @Flag(name: .shortAndLong, help: "Replace the CAs without asking.")
  var yes: Bool = false

  @Flag(help: "Only show the plan.")
  var dryRun: Bool = false

  @OptionGroup var tolerated: TolerateOption

  @OptionGroup var lock: LockOption

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, locking: lock) { session in
      let operation = RecoverOperation(
        session.tolerating(tolerated.names),
        timeout: arguments.spec.healthLimit,
        mayEndSharing: lostPassphrase
      )
      let result = try await operation.run { plan in
        await console.out(plan: plan.lines)
        if !dryRun { try await console.require("Recover \(session.cluster.name)?", yes) }
        return !dryRun
      }
      guard let (advice, leftOut) = result else { return }
      await console.out(message: advice)
      guard let summary = leftOut.summary else { return }
      await leftOut.show(console)
      await console.say("error: \(summary)")
      throw Incomplete(achieved: "has recovered access to the cluster")
    }
  }
}
