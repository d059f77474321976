// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import Platform

/// The command line of Kubewright.
package struct KubewrightCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "kubewright",
    abstract: "Turn Linux machines into a Kubernetes cluster.",
    discussion: "Exit codes: 0 success, 1 failure, 2 invalid input, 64 bad usage, 130 Ctrl-C.",
    version: "0.1.0",
    groupedSubcommands: [
      CommandGroup(
        name: "Main",
        subcommands: [
          InitCommand.self, PlanCommand.self, UpCommand.self, StatusCommand.self,
          KubeconfigCommand.self,
        ]
      ),
      CommandGroup(
        name: "Spec",
        subcommands: [
          ValidateCommand.self, ExplainCommand.self, RenderCommand.self, SchemaCommand.self,
        ]
      ),
      CommandGroup(
        name: "Cluster",
        subcommands: [
          VerifyCommand.self, ReportCommand.self, RebootCommand.self, ResetCommand.self,
          AdoptCommand.self, VersionsCommand.self, MaintainCommand.self,
        ]
      ),
      CommandGroup(
        name: "Diagnosis",
        subcommands: [LogsCommand.self, ExecCommand.self, SupportBundleCommand.self]
      ),
      CommandGroup(
        name: "Data",
        subcommands: [
          BackupCommand.self, RestoreCommand.self, VolumeCommand.self, EtcdCommand.self,
        ]
      ),
      CommandGroup(
        name: "Keys",
        subcommands: [
          CertsCommand.self, SecretsCommand.self, TokensCommand.self, RevokeCommand.self,
          StateCommand.self,
        ]
      ),
      CommandGroup(
        name: "Other",
        subcommands: [
          ArtifactsCommand.self, EKSCommand.self, LabCommand.self, CompletionCommand.self,
          VersionCommand.self,
        ]
      ),
    ]
  )

  package init() {}
}

extension KubewrightCommand {
  /// Runs the program with the arguments of this process.
  package static func run() async {
    let arguments: [String] = ExecCommand.separating(Array(CommandLine.arguments.dropFirst()))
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
        try await SpecHint.$file.withValue(SpecHint.file(of: command)) { try await waiting.run() }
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
