// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

/// The known commands at the start of a command line, such as `certs renew`.
struct CommandPath {
  private(set) var names: [String] = []
  private(set) var command: any ParsableCommand.Type = KubewrightCommand.self

  init(_ arguments: [String]) {
    for word in arguments {
      let next: (any ParsableCommand.Type)? = command.configuration.subcommands.first {
        $0.configuration.commandName == word || $0.configuration.aliases.contains(word)
      }
      guard let next else { break }
      names.append(word)
      command = next
    }
  }

  var subcommands: [String] {
    command.configuration.subcommands.compactMap { $0.configuration.commandName }
  }

  /// Whether the command has `--yes`.
  var asks: Bool { command.helpMessage(includeHidden: false, columns: 200).contains("-y, --yes") }

  /// Whether the command's `-f` names a spec to work on.
  var readsSpec: Bool {
    Mirror(reflecting: command.init()).children.contains {
      $0.value is OptionGroup<SpecOptions> || $0.value is OptionGroup<SpecArguments>
    } && command != AdoptCommand.self
  }

  func adding(_ word: String) -> String { (names + [word]).joined(separator: " ") }
}
