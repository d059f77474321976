// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import Platform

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
          AdoptCommand.self, VersionsCommand.self, MaintainCommand.self,
        ]
      ),
      CommandGroup(
        name: "Diagnosis",
        subcommands: [LogsCommand.self, ExecCommand.self, SupportBundleCommand.self]
      ),
      CommandGroup(
        name: "Data",
        subcommands: [BackupCommand.self, RestoreCommand.self, EtcdCommand.self]
      ),
      CommandGroup(
        name: "Keys",
        subcommands: [
          CertsCommand.self, SecretsCommand.self, TokensCommand.self, RevokeCommand.self,
          StateCommand.self,
        ]
      ),
      CommandGroup(name: "Binaries", subcommands: [ArtifactsCommand.self]),
      CommandGroup(name: "AWS", subcommands: [EKSCommand.self]),
      CommandGroup(name: "Lab", subcommands: [LabCommand.self]),
    ]
  )

  package init() {}
}

extension KubewrightCommand {
  /// Runs the program with the arguments of this process.
  package static func run() async {
    let arguments = Array(CommandLine.arguments.dropFirst())
    if let unknown = UnknownCommand(arguments) {
      refuse(fullMessage(for: ValidationError(unknown.description)))
    }
    // Help and completion scripts bypass the console, so check for their write errors at exit.
    atexit {
      guard fflush(nil) != 0 else { return }
      perror("error: cannot write to standard output")
      _exit(1)
    }
    do {
      var command: any ParsableCommand = try await asyncParseAsRoot(arguments)
      if var waiting = command as? any AsyncParsableCommand {
        try await waiting.run()
      } else {
        try command.run()
      }
    } catch {
      guard exitCode(for: error) == .validationFailure, !(error is ExitCode) else {
        exit(withError: error)
      }
      if let habit = OptionHints.habit(in: arguments) {
        refuse(fullMessage(for: ValidationError(habit)))
      }
      refuse(OptionHints.corrected(fullMessage(for: error)))
    }
  }

  /// Prints a usage error, and exits with its code.
  private static func refuse(_ message: String) -> Never {
    let text: String = LineWrapper.message(message, columns: Terminal.errorColumns)
    try? Terminal.write(text + "\n", to: STDERR_FILENO)
    exit(withError: ExitCode.validationFailure)
  }
}
