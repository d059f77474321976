// SPDX-License-Identifier: Apache-2.0

package import Values

/// The field managers of an object, or of one of its fields.
///
/// Source: kubernetes.io, "Server-Side Apply", and the API reference of FieldsV1.
package struct FieldOwners: Sendable {
  private var entries: [(manager: String, fields: JSONValue)]

  package init(of object: JSONValue) {
    entries = (object["metadata"]?["managedFields"]?.array ?? []).map {
      (manager: $0["manager"]?.string ?? "", fields: $0["fieldsV1"] ?? .null)
    }
  }

  package var managers: [String] { entries.map(\.manager) }

  /// The owners of a member of a mapping.
  package subscript(name: String) -> Self { narrowed { $0["f:\(name)"] } }

  /// Whether `live` differs from `applied` only by what operators have written.
  package func operatorsExplain(_ live: JSONValue, insteadOf applied: JSONValue) -> Bool {
    if live == applied { return true }
    guard managers.contains(where: Self.isOperator) else { return false }
    if entries.allSatisfy({ Self.isOperator($0.manager) && $0.fields.object.isEmpty }) {
      // An atomic list belongs to its last writer, also if a person has edited it before.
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
      part(entry.fields).map { (manager: entry.manager, fields: $0) }
    }
    return owners
  }

  /// Decides by the name, because the API records nothing else.
  ///
  /// Unknown programs count as people, and so do controllers that apply what people have written.
  private static func isOperator(_ manager: String) -> Bool {
    let words = Set(manager.lowercased().split { !$0.isLetter }.map { String($0) })
    return !words.isDisjoint(with: ["operator", "controller", "manager", "cainjector"])
      && words.isDisjoint(with: ["kubectl", "helm", "kustomize", "argocd"])
  }
}
