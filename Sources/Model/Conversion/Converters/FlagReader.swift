// SPDX-License-Identifier: Apache-2.0

import YAML

/// Reads flags from the input; a flag that the caller does not convert gets a warning.
enum FlagReader {
  /// Returns the flags of a mapping, or of a list of `name=value` or `{name: …, value: …}`.
  static func flags(in source: Source?, _ draft: inout SpecDraft) -> [Flag] {
    var flags: [Flag] = []
    for (name, value) in source?.members ?? [] where !value.node.isNull {
      guard let text = value.node.text else { continue }
      flags.append(Flag(name: String(name.drop { $0 == "-" }), value: text, source: value))
    }
    for item in source?.items ?? [] {
      if let text = item.text {
        flags.append(flag(text, 0, at: item, madeOf: [item], &draft))
      } else if let name = item["name"], let value = item["value"], let key = name.text,
        let text = value.node.text
      {
        flags.append(flag("\(key)=\(text)", 0, at: item, madeOf: [name, value], &draft))
      }
    }
    return flags
  }

  /// Parses the flags of a command line, given as a string or a list: `--a=1 --b 2 --c="--d=3
  /// --e"`.
  static func flags(inWords source: Source?, _ draft: inout SpecDraft) -> [Flag] {
    var words: [(text: String, source: Source)] = []
    for item in source?.items ?? [] {
      for word in Self.words(item.text ?? "") { words.append((word, item)) }
    }
    var rest = words[...]
    var flags: [Flag] = []
    while let word = rest.popFirst() {
      let index = rest.startIndex
      let place = word.source
      if !word.text.hasPrefix("-") {
        draft.sourceSettings.divide(
          place,
          into: place.piece(index, word.text, named: "an argument that is not a flag")
        )
      } else if !word.text.contains("="), let next = rest.first,
        !next.text.hasPrefix("-") || word.text.hasSuffix("-args")
      {
        rest.removeFirst()
        flags.append(
          flag("\(word.text)=\(next.text)", index, at: place, madeOf: [place, next.source], &draft)
        )
      } else {
        flags.append(flag(word.text, index, at: place, madeOf: [place], &draft))
      }
    }
    return flags
  }

  /// Returns the names in a list or a comma-separated string; warnings quote them, so they must not
  /// be secrets.
  static func names(in source: Source?, _ draft: inout SpecDraft) -> [Source] {
    var names: [Source] = []
    for item in source?.items ?? [] {
      for name in Flag(name: "", value: item.text ?? "", source: item).list {
        let piece = item.piece(names.count, name, named: name)
        draft.sourceSettings.divide(item, into: piece)
        names.append(piece)
      }
    }
    return names
  }

  private static func flag(
    _ text: String,
    _ index: Int,
    at place: Source,
    madeOf leaves: [Source],
    _ draft: inout SpecDraft
  ) -> Flag {
    let (name, written) = Flag.pair(String(text.drop { $0 == "-" }))
    let value = text.contains("=") ? written : "true"
    let piece = place.piece(index, value, named: "--\(name.prefix { !$0.isWhitespace })")
    for leaf in leaves { draft.sourceSettings.divide(leaf, into: piece) }
    return Flag(name: name, value: value, source: piece)
  }

  private static func words(_ text: String) -> [String] {
    var words = [""]
    var quote: Character?
    for character in text {
      if character == quote {
        quote = nil
      } else if quote == nil, character == "\"" || character == "'" {
        quote = character
      } else if quote == nil, character.isWhitespace {
        words.append("")
      } else {
        words[words.count - 1].append(character)
      }
    }
    return words.filter { !$0.isEmpty }
  }
}
