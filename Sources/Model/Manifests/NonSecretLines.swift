// SPDX-License-Identifier: Apache-2.0

package import Values

/// The lines of object fields that do not depend on any decrypted value.
///
/// A template can turn a secret into any text, and previous secrets are no longer known. So a plan
/// does not search for decrypted values: it shows only these lines.
package struct NonSecretLines: Sendable, Equatable {
  private struct Line: Sendable, Hashable {
    let path: [String]
    let text: Substring

    /// A flag in `path` is the argument before the value, not a field.
    init(_ text: Substring, at path: [String]) {
      self.text = text
      self.path = path.filter { !$0.hasPrefix("--") }
    }

    /// Whether the line identifies the object, or Kubewright has added it.
    var isAlwaysShown: Bool {
      let own = ["kubewright/", "meta.helm.sh/", "app.kubernetes.io/managed-by"]
      let names = [["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"]]
      if path.count == 3, path[0] == "metadata", own.contains(where: { path[2].hasPrefix($0) }) {
        return true
      }
      return text.isEmpty || text == ObjectText.hidden || names.contains(path)
    }
  }

  /// The annotation of an object with non-public lines, which tells later plans to hide previous
  /// values.
  private static let annotation = "kubewright/decrypted"

  private let lines: Set<Line>

  package init(of objects: [JSONValue] = []) {
    lines = Set(objects.flatMap { Self.all(in: $0, at: []) })
  }

  /// The merge patch for an object that may have decrypted values.
  package static var mark: JSONValue {
    ["metadata": ["annotations": .object([annotation: "true"])]]
  }

  package static func isMarked(_ object: JSONValue?) -> Bool {
    object?["metadata"]?["annotations"]?[annotation] != nil
  }

  /// Returns the lines of `object` that are not public.
  package func others(in object: JSONValue) -> [Sensitive] {
    Self.all(in: object, at: []).filter { !shows($0) }.map { Sensitive(String($0.text)) }
  }

  /// Returns a string or number with each non-public line replaced by the result of `word`.
  func hiding(_ value: JSONValue, at path: [String], as word: (Substring) -> String) -> JSONValue {
    guard let text = value.scalarText else { return value }
    let shown = text.split(separator: "\n", omittingEmptySubsequences: false)
      .map { shows(Line($0, at: path)) ? String($0) : word($0) }.joined(separator: "\n")
    return shown == text ? value : .string(shown)
  }

  private func shows(_ line: Line) -> Bool { lines.contains(line) || line.isAlwaysShown }

  private static func all(in value: JSONValue, at path: [String]) -> [Line] {
    if let text = value.scalarText { return text.split(separator: "\n").map { Line($0, at: path) } }
    let items: [Line] = value.array.flatMap { all(in: $0, at: path) }
    let members: [Line] = value.entries.flatMap {
      all(in: $0.value, at: path + [value.name(of: $0.key)])
    }
    return items + members
  }
}

extension APIObject {
  /// The secrets that messages and logs about the object must not show.
  package var secrets: [Sensitive] {
    let derived = NonSecretLines.isMarked(content) ? publicLines.others(in: content) : []
    return [passwords, generated, decrypted, derived].flatMap(\.self)
  }
}
