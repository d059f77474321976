// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Values

/// Repeats the user's `-f` in the commands that messages suggest, so that they work as printed.
enum SpecHint {
  /// The spec that suggested commands must name; nil if they find it without `-f`.
  @TaskLocal static var file: String?

  /// Returns the value of `file` for a parsed command.
  ///
  /// A spec from the environment is repeated too, because the variable may have been set for one
  /// command or one service only.
  static func file(of command: any ParsableCommand) -> String? {
    // The service's file may name only its own host, and `up` with that file would remove the others.
    if command is MaintainCommand { return nil }
    let paths: [String] = Mirror(reflecting: command).children.compactMap {
      ($0.value as? OptionGroup<SpecOptions>)?.wrappedValue.path
        ?? ($0.value as? OptionGroup<SpecArguments>)?.wrappedValue.spec.path
    }
    return paths.first.flatMap(file(at:))
  }

  static func file(at path: String) -> String? {
    path == SpecOptions.usualPath && path == SpecOptions.defaultPath ? nil : path
  }

  /// Adds `-f` after the name of each command in `line` that reads a spec and names none.
  static func completing(_ line: String) -> String {
    guard let file, line.contains("kubewright ") else { return line }
    var result: String = ""
    var rest: Substring = line[...]
    while let name = rest.firstRange(of: "kubewright ") {
      let isWord: Bool = line[..<name.lowerBound].last.map { " `(".contains($0) } ?? true
      let tail: Substring = rest[name.upperBound...]
      let words: [String] =
        tail.prefix { !"`);,".contains($0) }.split(separator: " ").map { String($0) }
      let path: CommandPath = CommandPath(words)
      let command: String = path.names.joined(separator: " ")
      result += rest[..<name.upperBound]
      rest = tail
      guard isWord, path.readsSpec, tail.hasPrefix(command),
        !words.contains(where: { $0 == "-f" || $0 == "--help" })
      else { continue }
      result += "\(command) -f \(Shell.quote(file))"
      rest = tail.dropFirst(command.count)
    }
    return result + rest
  }
}
