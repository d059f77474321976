// SPDX-License-Identifier: Apache-2.0

package import Values

/// The last applied configuration, kept in the annotation of `kubectl apply`.
///
/// Without it, a merge patch could not tell removed fields from fields that others set.
package enum LastApplied {
  static let annotation = "kubectl.kubernetes.io/last-applied-configuration"
  /// An object's annotations are limited to 256 KiB in total.
  private static let limit = 200_000

  /// Returns the object with this annotation, or unchanged if it is too large.
  package static func annotated(_ object: JSONValue) -> JSONValue {
    let bytes = withoutSecrets(object).encoded
    guard bytes.count <= limit else { return object }
    let text = JSONValue.string(String(decoding: bytes, as: UTF8.self))
    return object.merging(["metadata": ["annotations": .object([annotation: text])]])
  }

  /// Removes the values of a Secret: their keys are enough, and annotations are plain text.
  private static func withoutSecrets(_ object: JSONValue) -> JSONValue {
    guard object["kind"]?.string == "Secret" else { return object }
    var members = object.object
    for key in ["data", "stringData"] where members[key] != nil {
      members[key] = .object((members[key]?.object ?? [:]).mapValues { _ in "" })
    }
    return .object(members)
  }

  package static func isAnnotated(in object: JSONValue) -> Bool {
    object["metadata"]?["annotations"]?[annotation] != nil
  }

  /// Returns the merge patch from `present` to `object`.
  ///
  /// It removes fields that were applied before and are no longer in `object`. It keeps fields that
  /// other clients set in list items, such as the port that the API server chose for a service.
  package static func patch(_ object: JSONValue, onto present: JSONValue) -> JSONValue {
    let text = ObjectView(present).annotation(annotation) ?? ""
    let last = JSONValue.parse(Array(text.utf8)) ?? .null
    let complete = complete(annotated(object), last: last, present: present)
    return removals(from: last, to: object).merged(with: complete)
  }

  /// Adds the fields that other clients set to list items, because a merge patch replaces whole
  /// lists.
  private static func complete(
    _ new: JSONValue,
    last: JSONValue?,
    present: JSONValue?,
    isItem: Bool = false
  ) -> JSONValue {
    if case .object(let wanted, _) = new, case .object(let found, _)? = present {
      var members = wanted
      for (key, value) in wanted {
        members[key] = complete(value, last: last?[key], present: found[key], isItem: isItem)
      }
      if isItem { members.merge(found.filter { last?[$0.key] == nil }) { own, _ in own } }
      return .object(members)
    }
    guard case .array(let items) = new, case .array(let found)? = present else { return new }
    return .array(
      items.map { item in
        guard let previous = last?.array.first(where: { isSame($0, item) }),
          let live = found.first(where: { isSame($0, item) })
        else { return item }
        return complete(item, last: previous, present: live, isItem: true)
      }
    )
  }

  /// Whether two items of a list describe the same thing: by name, or by port for an unnamed
  /// Service port.
  private static func isSame(_ one: JSONValue, _ other: JSONValue) -> Bool {
    if let name = one["name"]?.string { return name == other["name"]?.string }
    guard let port = one["port"], other["name"] == nil else { return false }
    return port == other["port"] && one["protocol"] ?? "TCP" == other["protocol"] ?? "TCP"
  }

  /// Returns null for each member of `old` that `new` lacks.
  private static func removals(from old: JSONValue, to new: JSONValue) -> JSONValue {
    guard case .object(let members, _) = old, case .object(let wanted, _) = new else { return [:] }
    var result: [String: JSONValue] = [:]
    for (key, value) in members {
      guard let kept = wanted[key] else {
        result[key] = .null
        continue
      }
      let inner = removals(from: value, to: kept)
      if !inner.object.isEmpty { result[key] = inner }
    }
    return .object(result)
  }
}

extension JSONValue {
  /// Combines both patches; members of `other` take precedence.
  fileprivate func merged(with other: JSONValue) -> JSONValue {
    guard case .object(let own, _) = self, case .object(let more, _) = other else { return other }
    return .object(own.merging(more) { $0.merged(with: $1) })
  }
}
