// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
import Spec

extension SpecKey {
  /// The whole file, read from the reference so that both always say the same.
  static let file: SpecKey = {
    var sections: [String: [SpecKey]] = [:]
    var section: String = ""
    // The reference continues an item of a list on indented lines.
    var lines: [String] = []
    for line in LineBreaks.lines(of: SpecReference.markdown()) {
      lines.append(line.hasPrefix("  ") ? "\(lines.popLast() ?? "")\(line.dropFirst())" : line)
    }
    var chooser: Int?
    for line in lines {
      let quoted: String = String(line.drop { $0 != "`" }.dropFirst().prefix { $0 != "`" })
      if line.hasPrefix("## ") {
        (section, chooser) = (quoted, nil)
      } else if line.hasPrefix("| `"), let key = SpecKey(row: line, name: quoted, in: section) {
        sections[section, default: []].append(key)
      } else if line.hasSuffix("` is one of:") {
        chooser = sections[section]?.firstIndex { [$0.name, "\($0.name)[]"].contains(quoted) }
      } else if line.hasPrefix("- "), let chooser {
        sections[section]?[chooser].choices.append(plain(String(line.dropFirst(2))))
      }
    }
    return SpecKey().withKeys(from: sections)
  }()

  private init?(row: String, name: String, in section: String) {
    let cells: [String] = Self.plain(String(row.dropLast(2)))
      .split(separator: " | ", omittingEmptySubsequences: false).map { String($0) }
    guard cells.count == 5 else { return nil }
    self.init(
      name: name,
      path: section.isEmpty ? name : "\(section).\(name)",
      type: cells[1],
      ifLeftOut: cells[2] == "its defaults" ? "the defaults of its keys" : cells[2],
      meaning: cells[3],
      change: Self.sentence(ofChange: cells[4])
    )
  }

  private func withKeys(from sections: [String: [SpecKey]]) -> SpecKey {
    let isForHosts: Bool = path == "spec.hostDefaults" || path == "spec.groups"
    let section: String = isForHosts ? "spec.hosts" : path
    let inner: [SpecKey] = sections[section] ?? sections["\(section)[]"] ?? []
    var key: SpecKey = self
    key.keys = inner.map { $0.withKeys(from: sections) }
    return isForHosts ? key.limited(to: Schema.hostDefaults) : key
  }

  private func limited(to schema: Schema?) -> SpecKey {
    guard let allowed = schema?.properties else { return self }
    var key: SpecKey = self
    key.keys = keys.filter { allowed[$0.name] != nil }.map { $0.limited(to: allowed[$0.name]) }
    return key
  }

  /// Spells out the short forms that the reference explains at its top.
  private static func sentence(ofChange text: String) -> String {
    let forms: [(short: String, long: String)] = [
      ("`up`, or refused:", "`kubewright up` applies it. Refused:"),
      ("`up`, or later:", "`kubewright up` applies it, with this exception:"),
      ("`up`", "`kubewright up` applies it."),
      ("next run", "The next command uses it."),
      ("Later.", "It takes effect later."),
      ("Refused.", "`plan` and `up` refuse it."),
    ]
    guard let form = forms.first(where: { text.hasPrefix($0.short) }) else { return text }
    return "\(form.long)\(text.dropFirst(form.short.count))"
  }

  /// Removes Markdown's links and emphasis.
  private static func plain(_ text: String) -> String {
    let text: String = text.replacing("**", with: "")
    guard text.contains("](") else { return text }
    return text.replacing(/\[([^\[\]]+)\]\([^)]+\)/) { $0.output.1 }
  }
}

/// The keys in the JSON Schema.
///
/// The reference does not list which keys hosts can share.
private struct Schema: Decodable, Sendable {
  let properties: [String: Schema]?

  static let hostDefaults: Schema? = {
    let file: Schema? = try? JSONDecoder().decode(
      Schema.self,
      from: Data(SpecSchema.jsonSchema().utf8)
    )
    return file?.properties?["spec"]?.properties?["hostDefaults"]
  }()
}
