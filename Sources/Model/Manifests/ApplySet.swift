// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
package import Values

/// The set of objects that Kubewright applied, marked like an ApplySet of kubectl.
///
/// Source: Kubernetes enhancement 3659, "ApplySet: kubectl apply --prune redesign".
package enum ApplySet {
  /// The name of the ConfigMap that represents the set.
  package static let name = "kubewright"
  package static let namespace = "kube-system"

  /// The ConfigMap's path in the API.
  package static let path = "/api/v1/namespaces/\(namespace)/configmaps/\(name)"

  /// The field manager: the name under which the API server records our fields.
  package static let manager = "kubewright"

  /// The label of each member.
  package static let memberLabel = "applyset.kubernetes.io/part-of"
  private static let kindsKey = "applyset.kubernetes.io/contains-group-kinds"
  private static let namespacesKey = "applyset.kubernetes.io/additional-namespaces"

  /// The set's ID, which is the value of each member's label.
  package static let id: String = {
    let text = "\(name).\(namespace).ConfigMap."
    let digest = Data(SHA256.hash(data: Data(text.utf8))).base64EncodedString()
    let safe = digest.replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    return "applyset-\(safe)-v1"
  }()

  /// Returns the ConfigMap for `members`.
  ///
  /// It also lists the kinds and namespaces of `present`, which may have objects to remove.
  package static func parent(of members: [APIObject], present: JSONValue?) -> APIObject {
    let kinds = Set(members.map(\.groupKind)).union(self.kinds(of: present))
    let namespaces = Set(members.compactMap(\.namespace))
      .union(list(namespacesKey, of: present)).subtracting([namespace])
    return APIObject(
      [
        "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": [
          "name": .string(name), "namespace": .string(namespace),
          "labels": ["applyset.kubernetes.io/id": .string(id)],
          "annotations": .object([
            "applyset.kubernetes.io/tooling": "kubewright/v1",
            kindsKey: .string(kinds.sorted().map(\.description).joined(separator: ",")),
            namespacesKey: .string(namespaces.sorted().joined(separator: ",")),
          ]),
        ],
      ],
      reason:
        "Lists the kinds of objects that Kubewright applied, so that it can find those to remove."
    )
  }

  /// Whether `object` is the ConfigMap that represents the set.
  package static func isParent(_ object: APIObject) -> Bool {
    object.kind == "ConfigMap" && object.name == name && object.namespace == namespace
  }

  /// Returns the kinds that members of the set may have.
  package static func kinds(of parent: JSONValue?) -> [GroupKind] {
    list(kindsKey, of: parent).map { GroupKind($0) }
  }

  private static func list(_ key: String, of parent: JSONValue?) -> [String] {
    (parent.map(ObjectView.init)?.annotation(key) ?? "").split(separator: ",").map(String.init)
  }
}

extension APIObject {
  /// The object with the label of the set's members.
  package var asMember: Self { labelled(ApplySet.memberLabel, ApplySet.id) }
}

extension GroupKind {
  /// Whether deleting an object of this kind also deletes data that other clients stored in it.
  package var holdsOthersData: Bool {
    [
      "Namespace", "CustomResourceDefinition.apiextensions.k8s.io", "PersistentVolume",
      "PersistentVolumeClaim",
    ].contains(description)
  }
}
