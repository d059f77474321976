// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Spec

struct ExecCommand: ConsoleCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "exec",
    abstract: "Run a command on hosts, or open a shell on one host.",
    usage: """
      kubewright exec [<options>] <host> [<command> ...]
      kubewright exec [<options>] [<host> ...] -- <command> ...
      """,
    discussion: """
      The command runs as root on up to 32 hosts at once, without standard input. A command \
      that is one argument can use the syntax of the shell. exec exits with 1 unless the command \
      succeeds on every host.

        kubewright exec node-1 df -h
        kubewright exec -- uptime
        kubewright exec --role worker -- 'df -h | grep /var'
        kubewright exec node-1    # a shell, as the user of the spec
      """
  )

  @OptionGroup var spec: SpecOptions

  @Argument(
    help: ArgumentHelp(
      "One host, or any number (default: all) and --; then the command.",
      valueName: "host"
    ),
    completion: Completions.hosts
  )
  var words: [String] = []

  @Option(
    name: .customLong("group"),
    help: ArgumentHelp("Only hosts in this group.", valueName: "name")
  )
  var groups: [String] = []

  @Option(
    name: .customLong("role"),
    help: ArgumentHelp("Only hosts with this role.", valueName: "role")
  )
  var roles: [Role] = []

  @Flag(help: "Run on one host at a time, and stop at the first failure.")
  var serial: Bool = false

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  /// The arguments after `--`; the parser allows only one argument list, and does not report where
  /// `--` was.
  private var command: [String] {
    Array(Self.separating(Array(CommandLine.arguments.dropFirst())).drop { $0 != "--" }.dropFirst())
  }
  private var names: [String] { words.dropLast(command.count) }

  /// Inserts the `--` that `exec HOST COMMAND…` omits, so that the command keeps its own options.
  static func separating(_ arguments: [String]) -> [String] {
    guard arguments.first == "exec", !arguments.contains("--") else { return arguments }
    var hasHost: Bool = false
    var isValue: Bool = false
    for (index, word) in arguments.enumerated().dropFirst() {
      if !isValue, !word.hasPrefix("-") {
        if hasHost { return Array(arguments[..<index]) + ["--"] + Array(arguments[index...]) }
        hasHost = true
      }
      isValue = !isValue && word.hasPrefix("-") && !word.contains("=") && word != "--serial"
    }
    return arguments
  }

  private var isSeparated: Bool { CommandLine.arguments.contains("--") }

  /// Whether the command has a spec's `-f`; if that is meant for Kubewright, the command would run
  /// on another cluster.
  private var mayNameSpec: Bool {
    command.contains { $0 == "--file" || $0.hasPrefix("--file=") }
      || command.drop { !$0.hasPrefix("-f") }.contains {
        $0.hasSuffix(".yaml") || $0.hasSuffix(".yml")
      }
  }

  func validate() throws {
    if !isSeparated, mayNameSpec {
      throw ValidationError("put the spec's -f before the host, or the command after `--`")
    }
    guard command.isEmpty, names.count != 1 || output != .text else { return }
    throw ValidationError("put the command after `--`, or name one host to open a shell")
  }

  func run(_ console: Console) async throws {
    let code: Int32 = try await spec.session(
      console,
      needsRelease: false,
      addresses: .unneeded,
      diagnoses: false,
      from: .applied
    ) { session in
      if !isSeparated, session.cluster.hosts.contains(where: { $0.name == command.first }) {
        await console.say("error: with several hosts, put the command after `--`")
        throw ExitCode.validationFailure
      }
      let operation: ExecOperation =
        try ExecOperation(session, names: names, groups: groups, roles: roles)
      return command.isEmpty ? try await operation.openShell() : try await run(operation, console)
    }
    guard code == 0 else { throw ExitCode(code) }
  }

  private func run(_ operation: ExecOperation, _ console: Console) async throws -> Int32 {
    let isText: Bool = output == .text
    let outcomes: [ExecOperation.Outcome] = try await operation.run(command, isSerial: serial) {
      host,
      line in
      if isText { await console.out("\(host): \(line)") }
    } onEnd: { outcome in
      guard isText else { return }
      for line in outcome.stderr.split(separator: "\n") {
        await SpecHint.$file.withValue(nil) { await console.say("\(outcome.host): \(line)") }
      }
      if let error = outcome.error { await console.say("error: \(error)") }
    }
    if isText {
      for (result, hosts) in Dictionary(grouping: outcomes, by: Self.result).sorted(by: {
        $0.key < $1.key
      }) {
        await console.say("\(result): \(hosts.map(\.host).joined(separator: ", "))")
      }
    } else {
      await console.out(try jsonText(outcomes))
    }
    return outcomes.allSatisfy { $0.status == .succeeded } ? 0 : 1
  }

  private static func result(of outcome: ExecOperation.Outcome) -> String {
    outcome.exitCode.map { "exit code \($0)" } ?? outcome.status.rawValue
  }
}

extension Role: ExpressibleByArgument {}
