// SPDX-License-Identifier: Apache-2.0

package import Values

/// The field managers of an object, or of one of its fields.
///
/// Source: kubernetes.io, "Server-Side Apply", and the API reference of FieldsV1.
package struct FieldOwners: Sendable {
  private var entries: [(manager: String, isApply: Bool, fields: JSONValue)]

  package init(of object: JSONValue) {
    entries = ObjectView(object).managedFields.map {
      (
        manager: $0["manager"]?.string ?? "", isApply: $0["operation"] == "Apply",
        fields: $0["fieldsV1"] ?? .null
      )
    }
  }

  package var managers: [String] { entries.map(\.manager) }

  /// The owners of a member of a mapping.
  package subscript(name: String) -> Self { narrowed { $0["f:\(name)"] } }

  /// The other managers that have written more than metadata, a status, a scale or a restart.
  ///
  /// Operators fill in fields of the objects that they manage, so they count only if they write
  /// data.
  package var coauthors: [String] {
    let usual: JSONValue = [
      "f:metadata": .null, "f:status": .null,
      "f:spec": ["f:replicas": .null, "f:template": ["f:metadata": .null]],
    ]
    func hasFields(_ fields: JSONValue, besides usual: JSONValue?) -> Bool {
      guard let usual else { return true }
      return usual != .null
        && fields.object.contains { $0.key != "." && hasFields($0.value, besides: usual[$0.key]) }
    }
    return entries.filter { manager, _, fields in
      manager != ApplySet.manager && hasFields(fields, besides: usual)
        && (!Self.isOperator(manager) || fields["f:data"] != nil)
    }.map(\.manager)
  }

  /// Returns the other managers that no longer own some of their fields in `after`.
  package func overwritten(in after: Self) -> [String] {
    let losers: [String] = entries.filter { entry in
      !after.entries.contains { $0.manager == entry.manager && $0.fields == entry.fields }
    }.map(\.manager)
    return after.entries.isEmpty ? [] : Set(losers).subtracting([ApplySet.manager]).sorted()
  }

  /// Whether Kubewright has written a field that `content` does not have, so that an apply removes it.
  package func exceed(_ content: JSONValue) -> Bool {
    func exceeds(_ fields: JSONValue, _ value: JSONValue?) -> Bool {
      guard let value else { return true }
      return fields.object.contains { key, inner in
        let name: String = String(key.dropFirst(2))
        if key.hasPrefix("f:") { return exceeds(inner, value[name]) }
        // The server adds defaults to the key of an item, such as the protocol of a port.
        guard key.hasPrefix("k:"), let wanted = JSONValue.parse(Array(name.utf8)) else {
          return false
        }
        return exceeds(inner, value.array.first { wanted.merging($0).satisfies(wanted) })
      }
    }
    return entries.contains {
      $0.manager == ApplySet.manager && $0.isApply && exceeds($0.fields, content)
    }
  }

  /// Whether `live` differs from `applied` only in fields that operators wrote.
  package func operatorsExplain(_ live: JSONValue, insteadOf applied: JSONValue) -> Bool {
    if live == applied { return true }
    guard managers.contains(where: Self.isOperator) else { return false }
    if entries.allSatisfy({ Self.isOperator($0.manager) && $0.fields.object.isEmpty }) {
      // An atomic list belongs to its last writer, even if a user edited it before.
      return applied.array.isEmpty && applied.object.isEmpty || live.satisfies(applied)
    }
    switch (live, applied) {
    case (.object, .object):
      return Set(live.object.keys).union(applied.object.keys).allSatisfy {
        self[$0].operatorsExplain(live[$0] ?? .null, insteadOf: applied[$0] ?? .null)
      }
    case (.array(let items), .array(let others)) where items.count == others.count:
      return zip(items, others).allSatisfy { item, other in
        owners(ofItem: item).operatorsExplain(item, insteadOf: other)
      }
    default: return false
    }
  }

  private func owners(ofItem item: JSONValue) -> Self {
    func isKey(_ text: String) -> Bool {
      guard text.hasPrefix("k:"), let key = JSONValue.parse(Array(text.utf8.dropFirst(2))) else {
        return false
      }
      return item.satisfies(key)
    }
    return narrowed { fields in fields.object.first { isKey($0.key) }?.value }
  }

  private func narrowed(_ part: (JSONValue) -> JSONValue?) -> Self {
    var owners = self
    owners.entries = entries.compactMap { entry in
      part(entry.fields).map { (manager: entry.manager, isApply: entry.isApply, fields: $0) }
    }
    return owners
  }

  /// Whether a field manager is an operator, judged by its name because the API records nothing
  /// else.
  ///
  /// Unknown managers count as users, and so do controllers that apply user-written manifests.
  private static func isOperator(_ manager: String) -> Bool {
    let words = Set(manager.lowercased().split { !$0.isLetter }.map { String($0) })
    return !words.isDisjoint(with: ["operator", "controller", "manager", "cainjector"])
      && words.isDisjoint(with: ["kubectl", "helm", "kustomize", "argocd"])
  }
}
