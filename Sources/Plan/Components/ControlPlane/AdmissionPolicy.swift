// SPDX-License-Identifier: Apache-2.0

import Values

/// A ValidatingAdmissionPolicy that refuses the creation of some objects, with its binding.
struct AdmissionPolicy {
  let name: String
  /// The plural of a namespaced kind in the core group.
  let resource: String
  /// nil for all namespaces.
  var namespace: String?
  /// A CEL expression that is true for the objects to admit.
  let test: String
  /// The API server's answer to the others.
  let message: String
  let reason: String

  var objects: [ClusterObject] {
    let rule: JSONValue = [
      "apiGroups": [""], "apiVersions": ["v1"], "resources": [.string(resource)],
      "operations": ["CREATE"], "scope": "Namespaced",
    ]
    var constraints: [JSONValue.Entry] = [("resourceRules", [rule])]
    if let namespace {
      let selector: JSONValue = ["matchLabels": ["kubernetes.io/metadata.name": .string(namespace)]]
      constraints.insert(("namespaceSelector", selector), at: 0)
    }
    let validation: JSONValue = ["expression": .string(test), "message": .string(message)]
    let checks: JSONValue = [
      "matchConstraints": .ordered(constraints), "validations": [validation],
    ]
    let binding: JSONValue = ["policyName": .string(name), "validationActions": ["Deny"]]
    return [
      object("ValidatingAdmissionPolicy", "validatingadmissionpolicies", checks),
      object("ValidatingAdmissionPolicyBinding", "validatingadmissionpolicybindings", binding),
    ]
  }

  private func object(_ kind: String, _ plural: String, _ spec: JSONValue) -> ClusterObject {
    let version: String = "admissionregistration.k8s.io/v1"
    return ClusterObject(
      name: "\(kind.lowercased())/\(name)",
      path: "/apis/\(version)/\(plural)/\(name)",
      collection: "/apis/\(version)/\(plural)",
      content: [
        "apiVersion": .string(version), "kind": .string(kind),
        "metadata": ["name": .string(name)], "spec": spec,
      ],
      summary: "new",
      reason: reason
    )
  }
}
