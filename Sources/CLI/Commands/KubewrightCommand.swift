// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import Platform
import Values

/// The command line of Kubewright.
package struct KubewrightCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "kubewright",
    abstract: "Turn Linux machines into a Kubernetes cluster.",
    discussion: """
      Exit codes: 0 success, 1 failure, 2 invalid spec or topology (with plan --detailed-exitcode: \
      there are changes), 64 wrong usage, 130 interrupted. Results go to standard output, \
      everything else to standard error.
      """,
    version: "0.1.0",
    subcommands: [VersionCommand.self, CompletionCommand.self],
    groupedSubcommands: [
      CommandGroup(
        name: "Spec",
        subcommands: [
          InitCommand.self, ValidateCommand.self, SchemaCommand.self, ExplainCommand.self,
        ]
      ),
      CommandGroup(
        name: "Cluster",
        subcommands: [
          RenderCommand.self, PlanCommand.self, UpCommand.self, StatusCommand.self,
          VerifyCommand.self, ReportCommand.self, KubeconfigCommand.self, RebootCommand.self,
          ResetCommand.self,
          AdoptCommand.self, VersionsCommand.self,
        ]
      ),
      CommandGroup(name: "Diagnosis", subcommands: [LogsCommand.self, SupportBundleCommand.self]),
      CommandGroup(
        name: "Data",
        subcommands: [BackupCommand.self, RestoreCommand.self, EtcdCommand.self]
      ),
      CommandGroup(
        name: "Keys",
        subcommands: [
          CertsCommand.self, SecretsCommand.self, TokensCommand.self, StateCommand.self,
        ]
      ),
      CommandGroup(name: "Binaries", subcommands: [ArtifactsCommand.self]),
      CommandGroup(name: "AWS", subcommands: [EKSCommand.self]),
      CommandGroup(name: "Lab", subcommands: [LabCommand.self]),
    ]
  )

  package init() {}
}

/// The error for an unknown command, with a suggestion.
struct UnknownCommand: CustomStringConvertible {
  private let name: String

  /// Commands of other tools, with the command that does the same here.
  private static let synonyms = [
    "apply": "up", "create": "up", "deploy": "up", "install": "up", "join": "up", "start": "up",
    "delete": "reset", "destroy": "reset", "down": "reset", "remove": "reset", "uninstall": "reset",
    "check": "verify", "test": "verify", "diff": "plan", "preview": "plan", "config": "kubeconfig",
    "get": "status", "ps": "status",
  ]

  /// Commands of other tools that have no counterpart here.
  private static let advice = [
    "upgrade": "set spec.kubernetes.version and run `kubewright up`"
  ]

  private static var names: [String] {
    KubewrightCommand.configuration.subcommands.compactMap { $0.configuration.commandName }
  }

  /// Returns nil if `arguments` (without the program's name) start with an option or a known command.
  init?(_ arguments: [String]) {
    let first = arguments.first == "help" ? arguments.dropFirst().first : arguments.first
    guard let first, !first.hasPrefix("-"), first != "help", !Self.names.contains(first) else {
      return nil
    }
    name = first
  }

  var description: String {
    if let advice = Self.advice[name] { return "no command '\(name)'; \(advice)" }
    let meant = Self.synonyms[name] ?? NearestSpelling.of(name, among: Self.names)
    return "no command '\(name)'"
      + (meant.map { "; did you mean '\($0)'?" } ?? "; see `kubewright --help`")
  }
}

extension KubewrightCommand {
  /// Runs the program with the arguments of this process.
  package static func run() async {
    let arguments = Array(CommandLine.arguments.dropFirst())
    if let unknown = UnknownCommand(arguments) {
      exit(withError: ValidationError(unknown.description))
    }
    if arguments.first == "up", arguments.contains(where: { $0.hasPrefix("--dry-run") }) {
      exit(withError: ValidationError("for a dry run, use `kubewright plan`"))
    }
    // Help and completion scripts do not pass the console.
    atexit {
      guard fflush(nil) != 0 else { return }
      perror("error: cannot write to standard output")
      _exit(1)
    }
    await main()
  }
}
