// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Spec
import Values

/// Creates the objects of an add-on, with its name, namespace and service account.
struct AddonBuilder {
  let name: String
  var namespace = "kube-system"

  /// Returns an object in the namespace; its default name is that of the add-on.
  func object(
    _ apiVersion: String,
    _ kind: String,
    name: String? = nil,
    _ body: JSONValue,
    labels: JSONValue = [:],
    reason: String
  ) -> APIObject {
    let place: JSONValue = ["metadata": ["namespace": .string(namespace)]]
    let object = clusterObject(apiVersion, kind, name: name, body, labels: labels, reason: reason)
    return APIObject(object.content.merging(place), reason: reason)
  }

  /// Returns an object without a namespace.
  func clusterObject(
    _ apiVersion: String,
    _ kind: String,
    name: String? = nil,
    _ body: JSONValue,
    labels: JSONValue = [:],
    reason: String
  ) -> APIObject {
    let header: JSONValue = [
      "apiVersion": .string(apiVersion), "kind": .string(kind),
      "metadata": ["name": .string(name ?? self.name), "labels": labels],
    ]
    return APIObject(header.merging(body), reason: reason)
  }

  // MARK: Access

  /// Returns the add-on's service account with its permissions.
  ///
  /// The rules in `everywhere` are for the whole cluster, those in `here` for the namespace.
  func account(at minor: Minor, everywhere: [JSONValue], here: [JSONValue] = []) -> [APIObject] {
    let version = Catalog.standard.fact(.rbacAPIVersion, at: minor)
    let role = "system:\(name)"
    func binding(_ kind: String) -> JSONValue {
      [
        "roleRef": [
          "apiGroup": "rbac.authorization.k8s.io", "kind": .string(kind), "name": .string(role),
        ],
        "subjects": [
          ["kind": "ServiceAccount", "name": .string(name), "namespace": .string(namespace)]
        ],
      ]
    }
    let account = object(
      "v1",
      "ServiceAccount",
      [:],
      reason: "The service account of \(name)."
    )
    let rights = [
      clusterObject(
        version,
        "ClusterRole",
        name: role,
        ["rules": .array(everywhere)],
        reason: "The permissions of \(name) in the whole cluster."
      ),
      clusterObject(
        version,
        "ClusterRoleBinding",
        name: role,
        binding("ClusterRole"),
        reason: "Grants \(name) its permissions."
      ),
    ]
    if here.isEmpty { return [account] + rights }
    return [account] + rights + [
      object(
        version,
        "Role",
        name: role,
        ["rules": .array(here)],
        reason: "The permissions of \(name) in its own namespace."
      ),
      object(
        version,
        "RoleBinding",
        name: role,
        binding("Role"),
        reason: "Grants \(name) its permissions in its own namespace."
      ),
    ]
  }

  /// Returns a rule that allows `verbs`; `names` limits it to the objects of these names.
  static func allow(
    _ verbs: [String],
    _ resources: [String],
    of group: String = "",
    names: [String] = []
  ) -> JSONValue {
    func list(_ texts: [String]) -> JSONValue { .array(texts.map { .string($0) }) }
    let rule: JSONValue = [
      "apiGroups": [.string(group)], "resources": list(resources), "verbs": list(verbs),
    ]
    return names.isEmpty ? rule : rule.merging(["resourceNames": list(names)])
  }

  // MARK: Containers

  /// The security context of containers without root, privileges and write access.
  static let confined: JSONValue = [
    "runAsNonRoot": true, "runAsUser": 65534, "readOnlyRootFilesystem": true,
    "allowPrivilegeEscalation": false, "capabilities": ["drop": ["ALL"]],
  ]

  static func probe(_ path: JSONValue, _ port: JSONValue, over scheme: JSONValue = "HTTP")
    -> JSONValue
  {
    ["httpGet": ["path": path, "port": port, "scheme": scheme]]
  }

  /// Returns a pod's spec, which tolerates control planes if no other node can take it.
  static func placed(in cluster: ClusterSpec, _ pod: JSONValue) -> JSONValue {
    guard cluster.workers(tolerating: []).isEmpty else { return pod }
    let tolerations = Taint.controlPlaneKeys.map { key -> JSONValue in
      ["key": .string(key), "operator": "Exists"]
    }
    return pod.merging(["tolerations": .array(tolerations)])
  }
}
