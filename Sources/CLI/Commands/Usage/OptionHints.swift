// SPDX-License-Identifier: Apache-2.0

import Values

/// Corrects the parser's hints, which propose any option within three edits: `--yes` for `--host`.
enum OptionHints {
  /// Flags that skip a confirmation prompt or a check, or delete more.
  private static let risky: Set<String> = [
    "yes", "forget", "undo", "all", "no-verify", "lose-disk", "lost-passphrase",
  ]

  /// Options of other tools, by command.
  private static let advice: [String: String] = [
    "plan out": "to save a plan, use `kubewright plan --save FILE`",
    "up host":
      "`up` applies the whole spec; `kubewright plan --host NAME` shows one host's changes",
  ]

  /// Returns the error for an option of another tool, if the rejected `arguments` have one.
  static func habit(in arguments: [String]) -> String? {
    let path: CommandPath = CommandPath(arguments)
    for word in arguments.prefix(while: { $0 != "--" }) where word.hasPrefix("-") {
      let option: String = String(word.prefix { $0 != "=" })
      let name: String = String(option.drop { $0 == "-" })
      if let hint = advice[path.adding(name)] { return "no option '\(option)'; \(hint)" }
      if path.adding(name) == "up dry-run" { return "for a dry run, use `kubewright plan`" }
      if name == "auto-approve", path.asks {
        return "no option '\(option)'; to skip the question, pass --yes"
      }
    }
    return nil
  }

  /// Returns the parser's message without a hint that is unrelated to the typed option.
  static func corrected(_ message: String) -> String {
    guard let match = message.firstMatch(of: /option '-+(.*)'(\. Did you mean '-+(.*)'\?)/),
      !isTypo(String(match.output.1), of: String(match.output.3))
    else { return message }
    return message.replacing(String(match.output.2), with: "")
  }

  private static func isTypo(_ typed: String, of name: String) -> Bool {
    if risky.contains(name) {
      return typed.first == name.first && NearestSpelling.distance(typed, name) <= 1
    }
    return name.hasPrefix(typed) || NearestSpelling.of(typed, among: [name]) != nil
  }
}
