// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Spec
import Values

extension SpecKey {
  /// The paths of all keys below this one, without brackets.
  var paths: [String] {
    keys.flatMap { (key: SpecKey) -> [String] in [key.name] + key.paths.map { "\(key.name).\($0)" }
    }
  }

  /// Returns the key at a path, in which `spec.`, indexes and a group's name are optional.
  /// - Throws: `ValidationError` with the nearest key.
  func key(at path: String) throws -> SpecKey {
    var names: [String] = path.split(separator: ".").map { String($0.prefix { $0 != "[" }) }
    if nearest(to: names.first ?? "") == nil { names.insert("spec", at: 0) }
    var key: SpecKey = self
    var meant: [String] = []
    for (index, name) in names.enumerated() {
      let isGroup: Bool = meant == ["spec", "groups"] && !key.keys.contains { $0.name == name }
      if isGroup {
        meant.append(name)
      } else if let next = key.nearest(to: name) {
        key = next
        meant.append(next.name)
      } else {
        let parent: String = meant.joined(separator: ".")
        let rest: String = names[index...].joined(separator: ".")
        let elsewhere: String? = paths.filter { $0.hasSuffix(".\(rest)") }.min {
          $0.count < $1.count
        }
        var hint: String = "see `kubewright explain \(parent)`"
        if let elsewhere, !key.keys.isEmpty {
          hint = "did you mean '\(elsewhere)'?"
        } else if index == 1, !path.hasPrefix(parent) {
          hint += ", or add a path or a flag after a host"
        }
        throw ValidationError("no key '\(path)'; \(hint)")
      }
    }
    guard meant == names else {
      throw ValidationError("no key '\(path)'; did you mean '\(meant.joined(separator: "."))'?")
    }
    return key
  }

  private func nearest(to name: String) -> SpecKey? {
    let meant: String? = NearestSpelling.of(name, among: keys.map(\.name))
    return keys.first { $0.name == meant }
  }

  /// Returns the description for `explain`.
  func text(columns: Int?) -> String {
    var lines: [String] = []
    func add(_ line: String, indent: Int) {
      lines.append(LineWrapper.hanging(line, columns: columns, indent: indent))
    }
    add("KEY:      \(path)", indent: 10)
    add("TYPE:     \(type)", indent: 10)
    add("DEFAULT:  \(ifLeftOut ?? "none: the key is required")", indent: 10)
    add("MEANING:  \(meaning)", indent: 10)
    if !change.isEmpty { add("CHANGE:   \(change)", indent: 10) }
    if !choices.isEmpty { lines += ["", "VALUES:"] }
    for choice in choices { add("  \(choice)", indent: 4) }
    if !keys.isEmpty { lines += ["", "KEYS:"] }
    for key in keys {
      add("  \(key.name)  <\(key.type)>", indent: key.name.count + 5)
      let note: String = key.ifLeftOut.map { "If left out: \($0)." } ?? "It is required."
      add("    \(key.meaning) \(note)", indent: 4)
    }
    return lines.joined(separator: "\n")
  }
}
