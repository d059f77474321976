// SPDX-License-Identifier: Apache-2.0

import Essentials

/// An unfinished command line, as a shell passes it for completion.
struct PartialCommandLine {
  /// The value of -f.
  private(set) var file: String?
  /// The words after the command that are not options.
  private(set) var values: [String] = []

  /// `index` is the word at the cursor, which is left out.
  init(_ words: [String], at index: Int) {
    var isFile: Bool = false
    // bash splits `--file=a` into three words.
    for (position, word) in words.enumerated().dropFirst(2) where position != index && word != "=" {
      if isFile {
        file = Self.expanded(word)
      } else if word.hasPrefix("--file=") || word.hasPrefix("-f=") {
        file = Self.expanded(String(word.drop { $0 != "=" }.dropFirst()))
      } else if !word.hasPrefix("-") {
        values.append(Self.expanded(word))
      }
      isFile = word == "-f" || word == "--file"
    }
  }

  /// The path of the spec, which some commands also take without -f.
  var spec: String {
    file ?? values.first { $0.hasSuffix(".yaml") || $0.hasSuffix(".yml") }
      ?? SpecOptions.defaultPath
  }

  /// Expands quotes and tildes, because shells pass words as they were typed.
  private static func expanded(_ word: String) -> String {
    if let quote = word.first, quote == "'" || quote == "\"" { return word.filter { $0 != quote } }
    let bare: String = word.replacing("\\ ", with: " ")
    guard bare.hasPrefix("~/"), let home = ProcessInfo.processInfo.environment["HOME"] else {
      return bare
    }
    return "\(home)\(bare.dropFirst())"
  }
}
