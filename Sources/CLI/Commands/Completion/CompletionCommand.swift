// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct CompletionCommand: ConsoleCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "completion",
    abstract: "Print the completion script for bash, zsh or fish.",
    discussion: """
      It completes commands, options, keys, and the spec's hosts and services. Add a line to your \
      shell's configuration:

        eval "$(kubewright completion bash)"    # ~/.bashrc
        source <(kubewright completion zsh)     # ~/.zshrc, after compinit
        kubewright completion fish | source     # ~/.config/fish/config.fish
      """
  )

  enum Shell: String, ExpressibleByArgument, CaseIterable {
    case bash
    case zsh
    case fish
  }

  @Argument(help: "The shell.")
  var shell: Shell

  func run(_ console: Console) async throws {
    let kind: CompletionShell =
      switch shell {
      case .bash: .bash
      case .zsh: .zsh
      case .fish: .fish
      }
    await console.out(KubewrightCommand.completionScript(for: kind))
  }
}
