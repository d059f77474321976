// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Formats a converted spec concisely, without repetition.
enum SpecText {
  private static let width = 100

  /// The keys below `spec` that come first, and those that come last.
  private static let order = (
    first: ["kubernetes", "controlPlane", "network"], last: ["hostDefaults", "groups", "hosts"]
  )

  /// `comments` are for the values whose paths end with these keys.
  static func text(name: String, spec: JSONValue, comments: [String: String] = [:]) -> String {
    let others = spec.entries.map(\.key).filter { !(order.first + order.last).contains($0) }
    let sorted = JSONValue.object(spec.object, order: order.first + others + order.last)
    let start = [
      "apiVersion: kubewright/v1alpha1", "kind: Cluster",
      "metadata: \(JSONValue.ordered([("name", .string(name))]).flow)", "spec:",
    ]
    return (start + lines(sorted, indent: "  ", at: "", comments).lines).map { $0 + "\n" }.joined()
  }

  /// Returns the members or items of `value`, each on one line if it fits.
  private static func lines(
    _ value: JSONValue,
    indent: String,
    at path: String,
    _ comments: [String: String]
  ) -> (lines: [String], hasComment: Bool) {
    var hasComment: Bool = false
    let members: [String] = value.entries.flatMap { key, inner -> [String] in
      let start = "\(indent)\(JSONValue.string(key).flow):"
      let place = "\(path).\(key)"
      let line: String = "\(start) \(inner.flow)"
      if let comment = comments.first(where: { place.hasSuffix(".\($0.key)") })?.value {
        hasComment = true
        return ["\(line)  # \(comment)"]
      }
      let below = lines(inner, indent: indent + "  ", at: place, comments)
      hasComment = hasComment || below.hasComment
      let fits: Bool = line.count <= width && key != "hosts" && !below.hasComment
      return below.lines.isEmpty || fits ? [line] : [start] + below.lines
    }
    let items: [String] = value.array.flatMap { item -> [String] in
      let line: String = "\(indent)- \(item.flow)"
      let below = lines(item, indent: indent + "  ", at: path, comments)
      hasComment = hasComment || below.hasComment
      guard line.count > width || below.hasComment, let first = below.lines.first else {
        return [line]
      }
      return ["\(indent)- \(first.dropFirst(indent.count + 2))"] + below.lines.dropFirst()
    }
    return (members + items, hasComment)
  }

  /// Moves the settings that all hosts have in common to `hostDefaults`.
  static func withDefaults(_ spec: JSONValue) -> JSONValue {
    let hosts = spec["hosts"]?.array ?? []
    guard hosts.count > 1, let first = hosts.first else { return spec }
    let own: JSONValue = [
      "name": .null, "group": .null, "nodeIP": .null, "ssh": ["address": .null],
    ]
    // A host's value overrides its group's value, but a default would not.
    let grouped = (spec["groups"]?.entries ?? []).flatMap { $0.value.entries }
    let movable = first.merging(own).merging(
      .object(Dictionary(grouped.map { ($0.key, JSONValue.null) }) { $1 })
    )
    guard let shared = hosts.reduce(movable, common) else { return spec }
    return spec.merging([
      "hostDefaults": shared, "hosts": .array(hosts.map { without(shared, $0) ?? [:] }),
    ])
  }

  private static func common(_ left: JSONValue?, _ right: JSONValue?) -> JSONValue? {
    guard let left, case .object = left else { return left == right ? left : nil }
    let entries = left.entries.compactMap { key, value in
      common(value, right?[key]).map { (key, $0) }
    }
    return entries.isEmpty ? nil : .ordered(entries)
  }

  private static func without(_ shared: JSONValue?, _ value: JSONValue) -> JSONValue? {
    guard let shared else { return value }
    let entries = value.entries.compactMap { key, inner in
      without(shared[key], inner).map { (key, $0) }
    }
    return entries.isEmpty ? nil : .ordered(entries)
  }
}
