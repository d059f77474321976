// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
package import PKI
import Resources
package import Spec
package import Values

/// The namespace in which the machines of an open group announce themselves, and their token.
package struct JoinAccess: Sendable {
  private let cluster: ClusterSpec
  private let group: OpenGroup
  private let id: String
  private let secret: String

  package static func namespace(of group: String) -> String { "kubewright-join-\(group)" }

  /// Derives the token from the administrator's key, which all operators have.
  ///
  /// Renewals keep that key, and a new CA replaces it. Returns nil if `pki` lacks the key.
  package init?(_ group: OpenGroup, of cluster: ClusterSpec, pki: PKIBundle) {
    guard let key = pki.leaves[.admin]?.key else { return nil }
    self.cluster = cluster
    self.group = group
    // The ID is part of the Secret's name and does not depend on the key, so a new token replaces
    // the previous one.
    id = Self.word(of: "\(cluster.name) \(group.name)", length: 6)
    secret = Self.word(of: "join token of \(group.name)\n\(key.revealText())", length: 16)
  }

  private static func word(of text: String, length: Int) -> String {
    (Hex.decode(Digest(of: text).hex.utf8) ?? []).prefix(length).map { String($0 % 36, radix: 36) }
      .joined()
  }

  /// Source: kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens.
  package var token: Sensitive { Sensitive("\(id).\(secret)") }

  /// The curl configuration file that holds the token; join.sh writes the same bytes.
  package var curlConfig: Sensitive {
    Sensitive("header = \"Authorization: Bearer \(token.revealText())\"\n")
  }

  package var objects: [ClusterObject] {
    let namespace: String = Self.namespace(of: group.name)
    let minor: Minor = cluster.kubernetes.version.minor
    let reason: String = "Lets machines announce themselves to the group \(group.name)."
    func rbac(_ kind: String, _ members: [JSONValue.Entry]) -> ClusterObject {
      RBACObject(minor: minor, kind: kind, name: "announce", namespace: namespace)
        .object(members, reason: reason)
    }
    func core(_ kind: String, _ name: String, in scope: String?, _ members: [JSONValue.Entry])
      -> ClusterObject
    {
      let collection: String =
        "/api/v1\(scope.map { "/namespaces/\($0)" } ?? "")/\(kind.lowercased())s"
      var metadata: [JSONValue.Entry] = [("name", .string(name))]
      if let scope { metadata.append(("namespace", .string(scope))) }
      let head: [JSONValue.Entry] = [
        ("apiVersion", "v1"), ("kind", .string(kind)), ("metadata", .ordered(metadata)),
      ]
      return ClusterObject(
        name: "\(kind.lowercased())/\(name)",
        path: "\(collection)/\(name)",
        collection: collection,
        content: .ordered(head + members),
        summary: "new",
        reason: reason
      )
    }
    func encoded(_ text: String) -> JSONValue { .string(Data(text.utf8).base64EncodedString()) }
    let data: JSONValue = [
      "token-id": encoded(id), "token-secret": encoded(secret),
      "usage-bootstrap-authentication": encoded("true"),
    ]
    // `| 1` keeps the number odd, because the API server would rewrite a value such as 1000 as 1k.
    let quota: JSONValue = ["hard": ["count/configmaps": .string("\((group.maximum + 20) | 1)")]]
    let rule: JSONValue = ["apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]]
    let role: JSONValue = [
      "apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "announce",
    ]
    let subjects: JSONValue = [RBACObject.subject("User", "system:bootstrap:\(id)")]
    return [
      core("Namespace", namespace, in: nil, []),
      core("ResourceQuota", "announcements", in: namespace, [("spec", quota)]),
      rbac("Role", [("rules", [rule])]),
      rbac("RoleBinding", [("roleRef", role), ("subjects", subjects)]),
      core(
        "Secret",
        "bootstrap-token-\(id)",
        in: "kube-system",
        [("type", "bootstrap.kubernetes.io/token"), ("data", data)]
      ),
    ] + (Catalog.standard.has(.admissionPolicies, at: minor) ? policy : [])
  }

  /// Rejects announcements with owners.
  ///
  /// The garbage collector would delete them, and so free the quota faster than the service does.
  private var policy: [ClusterObject] {
    let name: String = Self.namespace(of: group.name)
    return AdmissionPolicy(
      name: name,
      resource: "configmaps",
      namespace: name,
      test: "request.userInfo.username != 'system:bootstrap:\(id)' "
        + "|| !has(object.metadata.ownerReferences)",
      message: "an announcement must not have an owner",
      reason: "Keeps the token of the group \(group.name) from filling etcd."
    ).objects
  }
}
