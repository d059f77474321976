// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// A value in the file of another installer.
struct Source {
  /// The number of its document in the file.
  let document: Int
  let path: SpecPath
  let node: YAMLNode
  let position: SourcePosition

  /// Tells the values of a file apart; aliases share positions.
  struct ID: Hashable {
    let document: Int
    let path: SpecPath
  }

  var id: ID { ID(document: document, path: path) }

  /// Whether it says nothing: Go programs print such values for all that is not set.
  var isEmpty: Bool {
    switch node.content {
    case .scalar(let scalar): node.isNull || scalar.text.isEmpty
    case .sequence, .mapping: children.allSatisfy(\.isEmpty)
    }
  }

  var text: String? { node.isNull || node.text == "" ? nil : node.text }
  var isTrue: Bool { node.value == true }

  subscript(_ key: String) -> Self? { members.first { $0.key == key }?.value }

  var members: [(key: String, value: Self)] {
    node.entries.map { entry in
      let path = path[entry.key]
      return (
        entry.key,
        Self(document: document, path: path, node: entry.value, position: entry.keyPosition)
      )
    }
  }

  /// The items of a list; a single value counts as one.
  var items: [Self] {
    guard text == nil else { return [self] }
    return node.items.enumerated().map {
      Self(document: document, path: path[$0], node: $1, position: $1.position)
    }
  }

  var children: [Self] { node.text == nil ? items + members.map(\.value) : [] }
}

/// A flag of a program, wherever an installer keeps it.
struct Flag {
  /// Without dashes.
  let name: String
  let value: String
  let source: Source

  /// The parts of a value with commas.
  var list: [String] { value.split(separator: ",").map { String($0.trimmingPrefix(" ")) } }

  /// The parts of a value like `a=1,b=2`.
  var pairs: [(key: String, value: String)] {
    list.map { item in
      let key = item.prefix { $0 != "=" }
      return (String(key), String(item.dropFirst(key.count + 1)))
    }
  }

  /// Returns the flags of a mapping, or of a list of names and values as in kubeadm's v1beta4.
  static func all(in source: Source?) -> [Self] {
    let named =
      (source?.members ?? []).map { ($0.key, $0.value.node.text, $0.value) }
      + (source?.items ?? []).compactMap { item in
        item["name"]?.text.map { ($0, item["value"]?.node.text, item) }
      }
    return named.compactMap { name, value, source in
      value.map { Self(name: String(name.drop { $0 == "-" }), value: $0, source: source) }
    }
  }

  /// Returns the flags of a command line: `--a=1 --b 2 --c="--d=3 --e"`.
  static func all(inWords text: String, of source: Source) -> [Self] {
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
    var rest = words.filter { !$0.isEmpty }[...]
    var flags: [Self] = []
    while let word = rest.popFirst()?.drop(while: { $0 == "-" }) {
      let name = word.prefix { $0 != "=" }
      let takesNext = rest.first.map { !$0.hasPrefix("-") || name.hasSuffix("-args") } == true
      let value =
        name.count < word.count
        ? String(word.dropFirst(name.count + 1)) : takesNext ? rest.removeFirst() : "true"
      flags.append(Self(name: String(name), value: value, source: source))
    }
    return flags
  }
}
