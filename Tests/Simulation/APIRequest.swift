// SPDX-License-Identifier: Apache-2.0

import Values

/// A kind that the simulated API serves.
struct ServedKind: Equatable {
  let name: String
  /// `/apis/apps/v1`.
  let root: String
  let plural: String
  let isNamespaced: Bool

  private init(_ name: String, _ group: String? = nil, isNamespaced: Bool = true) {
    self.name = name
    self.isNamespaced = isNamespaced
    root = group.map { "/apis/\($0)/v1" } ?? "/api/v1"
    plural = name.lowercased() + (name.hasSuffix("s") ? "" : "s")
  }

  static let all = [
    Self("Node", isNamespaced: false), Self("ConfigMap"), Self("Pod"), Self("Secret"),
    Self("Service"), Self("Endpoints"), Self("PersistentVolumeClaim"),
    Self("PersistentVolume", isNamespaced: false), Self("Namespace", isNamespaced: false),
    Self("StatefulSet", "apps"), Self("Deployment", "apps"), Self("Job", "batch"),
    Self("PodDisruptionBudget", "policy"),
    Self("ResourceQuota"), Self("Role", "rbac.authorization.k8s.io"),
    Self("RoleBinding", "rbac.authorization.k8s.io"),
    Self("EndpointSlice", "discovery.k8s.io"), Self("Event"),
    Self("ValidatingWebhookConfiguration", "admissionregistration.k8s.io", isNamespaced: false),
    Self("ClusterRole", "rbac.authorization.k8s.io", isNamespaced: false),
    Self("ClusterRoleBinding", "rbac.authorization.k8s.io", isNamespaced: false),
  ]

  /// The documents that list the kinds and the versions of groups, by path.
  static let discovery = Dictionary(grouping: all, by: \.root)
    .reduce(into: [String: [UInt8]]()) { documents, group in
      let kinds = group.value.map { kind -> JSONValue in
        [
          "kind": .string(kind.name), "name": .string(kind.plural),
          "namespaced": .bool(kind.isNamespaced),
        ]
      }
      documents[group.key] = JSONValue.object(["resources": .array(kinds)]).encoded
      guard group.key.hasPrefix("/apis/") else { return }
      let version: JSONValue = ["groupVersion": .string(String(group.key.dropFirst(6)))]
      documents[String(group.key.dropLast(3))] =
        JSONValue.object(["preferredVersion": version, "versions": [version]]).encoded
    }
}

/// The path and the query of a request for objects.
struct APIRequest {
  let kind: ServedKind
  let namespace: String?
  /// nil for a collection.
  let name: String?
  let subresource: String?
  let query: [String: String]

  private static let known = Memo<String, APIRequest?>()

  /// Returns nil if the API serves nothing there.
  static func of(_ path: String) -> Self? { known.result(for: path) { Self(path) } }

  private init?(_ path: String) {
    let halves = path.split(separator: "?")
    var parts = halves[0].split(separator: "/").map(String.init).dropFirst(
      path.hasPrefix("/apis/") ? 3 : 2
    )
    namespace = parts.count > 2 && parts.first == "namespaces" ? parts.dropFirst().first : nil
    if namespace != nil { parts.removeFirst(2) }
    let plural = parts.popFirst()
    guard
      let kind = ServedKind.all.first(where: {
        $0.plural == plural && path.hasPrefix($0.root + "/")
      })
    else { return nil }
    self.kind = kind
    name = parts.first
    subresource = parts.dropFirst().first
    query = Self.pairs(String(halves.dropFirst().joined()), separator: "&").mapValues {
      $0.replacing("%2F", with: "/").replacing("%3D", with: "=").replacing("%2C", with: ",")
    }
    guard name == nil || kind.isNamespaced == (namespace != nil) else { return nil }
  }

  /// The keys and values that `labelSelector` or `fieldSelector` demands.
  func selector(_ name: String) -> [String: String] {
    Self.pairs(query[name] ?? "", separator: ",")
  }

  /// The object's name in a plan.
  var title: String {
    "\(kind.name.lowercased())/\(name ?? "")" + (namespace.map { " -n \($0)" } ?? "")
  }

  private static func pairs(_ text: String, separator: Character) -> [String: String] {
    text.split(separator: separator).reduce(into: [:]) { pairs, pair in
      let sides = pair.split(separator: "=", maxSplits: 1)
      pairs[String(sides[0])] = String(sides.dropFirst().joined())
    }
  }
}
