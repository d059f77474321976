// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Values

/// The error for an unknown command, with a suggestion.
struct UnknownCommand: CustomStringConvertible {
  private let name: String
  private let parent: CommandPath

  /// Commands of other tools, mapped to the equivalent Kubewright command.
  private static let synonyms: [String: String] = [
    "apply": "up", "create": "up", "deploy": "up", "install": "up", "join": "up", "start": "up",
    "delete": "reset", "destroy": "reset", "down": "reset", "remove": "reset", "uninstall": "reset",
    "check": "verify", "test": "verify", "diff": "plan", "preview": "plan", "config": "kubeconfig",
    "ssh": "exec", "shell": "exec", "run": "exec", "get": "status", "ps": "status",
    "certs check-expiration": "certs list",
  ]

  /// Commands of other tools that have no counterpart here.
  private static let advice: [String: String] = [
    "upgrade": "set spec.kubernetes.version and run `kubewright up`",
    "token": "machines need no token: add them to spec.hosts, and run `kubewright up`; "
      + "for a user, see `kubewright kubeconfig --help`",
    "rollback": "undo the edit of the spec and run `kubewright up`; "
      + "to go back to an earlier minor or earlier data, see `kubewright restore --help`",
  ]

  /// Returns nil unless `arguments` (without the program's name) have an unknown command.
  init?(_ arguments: [String]) {
    let words: [String] = Array(arguments.drop { $0 == "help" })
    let path: CommandPath = CommandPath(words)
    guard let word = words.dropFirst(path.names.count).first, !word.hasPrefix("-"), word != "help",
      !path.subcommands.isEmpty, path.command.configuration.defaultSubcommand == nil
    else { return nil }
    name = word
    parent = path
  }

  var description: String {
    let typed: String = parent.adding(name)
    if let advice = Self.advice[typed] { return "no command '\(typed)'; \(advice)" }
    let nearest: String? = NearestSpelling.of(name, among: parent.subcommands)
    guard let meant = Self.synonyms[typed] ?? nearest.map(parent.adding) else {
      return "no command '\(typed)'; see `kubewright \(parent.adding("--help"))`"
    }
    return "no command '\(typed)'; did you mean '\(meant)'?"
  }
}
