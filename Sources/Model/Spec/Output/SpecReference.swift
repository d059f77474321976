// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The reference page of cluster.yaml.
package enum SpecReference {
  /// Returns a Markdown page with every key, its value, default and meaning, and the rules between
  /// keys.
  package static func markdown() -> String {
    var page = Page()
    page.add(
      """
      <!-- Generated from the spec's model: do not edit. -->
      # cluster.yaml

      One YAML file describes a cluster. `kubewright init` prints an example, `kubewright \
      validate` reports all errors at once, and `kubewright schema` prints the JSON Schema for \
      editors. Unknown keys are errors. Anchors, aliases and merge keys (`<<: *name`) work, within \
      [the limits](limits.md).

      A key with a unit takes a plain number in that unit, or a value with its own unit. Durations \
      have `s`, `m`, `h`, `d`, `w` or `y` (365 days), as in `1h30m`, and must be a whole number of \
      the key's unit. Sizes have `Ki`, `Mi`, `Gi`, or the decimal `k`, `M`, `G`, and are rounded \
      to MiB.

      The keys `flags`, `config` and `featureGates` take the components' own names: see \
      [settings](settings.md). `kubewright explain HOST FLAG` names the key that sets a flag.

      The last column says what happens to a running cluster if you set, change or remove a key:

      - `up`: the change is in effect when `up` ends. The plan names its restarts and drains.
      - next run: the key only tells commands how to work.
      - **Later**: something keeps the previous value. The plan says so, and how to finish the \
      change.
      - **Refused**: `plan` and `up` refuse, and name the workaround.
      """
    )
    page.section("The file", path: "", ClusterModel.shapes)
    page.add("## Rules between keys")
    page.add(SpecRule.all.map { "- \($0.doc)" }.joined(separator: "\n"))
    return page.text
  }
}

private struct Page {
  private(set) var text = ""

  mutating func add(_ block: String) {
    let lines = block.split(separator: "\n", omittingEmptySubsequences: false).map(Self.wrapped)
    text += (text.isEmpty ? "" : "\n") + lines.joined(separator: "\n") + "\n"
  }

  /// Wraps a line at 100 columns; table rows are not wrapped.
  private static func wrapped(_ line: Substring) -> String {
    guard !line.hasPrefix("|") else { return String(line) }
    let indent = line.hasPrefix("- ") ? "  " : ""
    var lines = [""]
    for word in line.split(separator: " ") {
      let last = lines[lines.count - 1]
      if last.isEmpty {
        lines = [String(word)]
      } else if last.count + 1 + word.count <= 100 {
        lines[lines.count - 1] += " \(word)"
      } else {
        lines.append(indent + word)
      }
    }
    return lines.joined(separator: "\n")
  }

  /// Adds a table of keys, and then a section for each mapping among them.
  mutating func section(_ title: String, path: String, _ fields: [FieldShape]) {
    add("## \(title)")
    let rows = fields.map { field -> String in
      let inner: String = path.isEmpty ? field.key : "\(path).\(field.key)"
      return "| `\(field.key)` | \(KeyDescription.value(of: field.shape, at: inner)) "
        + "| \(KeyDescription.presence(of: field)) | \(field.doc) | \(text(of: field.change)) |"
    }
    add(
      (["| key | value | if left out | meaning | a change |", "|---|---|---|---|---|"] + rows)
        .joined(
          separator: "\n"
        )
    )
    for field in fields {
      for (shape, name) in KeyDescription.choices(in: field.shape, key: field.key) {
        add(
          "`\(name)` is one of:\n"
            + shape.map { "- `\($0.word)`: \($0.doc)" }.joined(separator: "\n")
        )
      }
    }
    for field in fields {
      let inner = path.isEmpty ? field.key : "\(path).\(field.key)"
      switch field.shape {
      case .record(let fields), .oneOrList(.record(let fields)):
        section("`\(inner)`", path: inner, fields)
      case .list(.record(let fields), _): section("`\(inner)[]`", path: "\(inner)[]", fields)
      case .map(_, .hostKeys(let keys)):
        let own: [FieldShape] = keys.filter { $0.key == MaintenanceModel.joinKey }
        section("`\(inner).NAME`", path: "\(inner).NAME", own)
      default: break
      }
    }
  }

  private func text(of change: KeyChangeEffect) -> String {
    switch change {
    case .applied: "`up`"
    case .nextRun: "next run"
    case .deferred(let how, .every): "**Later.** \(how)"
    case .deferred(let how, _): "`up`, or **later**: \(how)"
    case .refused(let wayOut): "**Refused.** \(wayOut)"
    case .limited(let edits, .applied): "`up`, or **refused**: \(edits)"
    case .limited(let edits, let otherwise): "\(text(of: otherwise)) Or **refused**: \(edits)"
    case .ofKeys: ""
    }
  }
}

/// Describes a key's value and default in Markdown.
enum KeyDescription {
  static func choices(in shape: Shape, key: String) -> [([Choice], String)] {
    switch shape {
    case .choice(let choices) where choices.count > 1: return [(choices, key)]
    case .list(let item, _): return choices(in: item, key: "\(key)[]")
    case .wordOrPair(let words, let pairs):
      let forms = pairs.map { Choice(word: "{\($0.key): …}", doc: $0.doc) }
      return [(words + forms, key)]
    default: return []
    }
  }

  static func value(of shape: Shape, at path: String) -> String {
    switch shape {
    case .text(let format): return "\(format.noun), such as `\(format.example)`"
    case .integer(let range, _): return "a number from \(range.lowerBound) to \(range.upperBound)"
    case .bool: return "`true` or `false`"
    case .choice(let choices):
      return choices.map { "`\($0.word)`" }.joined(separator: ", ")
    case .list(.record, _):
      let name = path.split(separator: ".").last ?? ""
      return "a list of [\(name)](#\(anchor("\(path)[]")))"
    case .list(let item, let minimum):
      return "a list\(minimum > 0 ? ", not empty," : "") of: \(value(of: item, at: path))"
    case .oneOrList(let item): return "\(value(of: item, at: path)), or a list of them"
    case .either(let first, let second):
      return "\(value(of: first, at: path)), or \(value(of: second, at: path))"
    case .perFamily(let item): return "\(value(of: item, at: path)), or a pair: `IPV4,IPV6`"
    case .map(.text(let keys), .text(let values)):
      return "a mapping of \(keys.noun) to \(values.noun)"
    case .hostKeys: return "the keys of [a host](#spechosts), without its name and addresses"
    case .map(.text(let keys), .hostKeys(let fields)):
      return "a mapping of \(keys.noun) to \(value(of: .hostKeys(fields), at: path))"
    case .settings(let noun, _, let example): return "\(noun), such as `\(example.flow)`"
    case .record, .map: return "[a mapping](#\(anchor(path)))"
    case .wordOrPair(let words, let pairs):
      return
        (words.map { "`\($0.word)`" } + pairs.map { "`{\($0.key): …}`" })
        .joined(separator: ", ")
    }
  }

  static func presence(of field: FieldShape) -> String {
    switch field.presence {
    case .required: "required"
    case .defaulted([]), .defaulted([:]): "none"
    case .defaulted(let value): "`\(value.flow)`"
    case .optional(let absent): absent
    case .group: "its defaults"
    }
  }

  /// Returns the anchor that GitHub creates for a heading.
  private static func anchor(_ heading: String) -> String {
    heading.lowercased().filter { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
  }
}
