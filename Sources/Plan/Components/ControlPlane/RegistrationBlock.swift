// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
package import Values

/// Keeps the kubelets of removed hosts from registering, so that they get no pods and no Secrets.
///
/// Their certificates stay valid. So a webhook selects new Nodes by the label that a kubelet sets
/// to its name, and fails because nothing can listen at its address.
package enum RegistrationBlock {
  private static let name: String = "kubewright-removed-hosts"
  private static let version: String = "admissionregistration.k8s.io/v1"
  private static let collection: String = "/apis/\(version)/validatingwebhookconfigurations"
  package static let path: String = "\(collection)/\(name)"
  package static let title: String = "validatingwebhookconfiguration/\(name)"

  /// How many names stay blocked after the state directory has forgotten them.
  private static let memory: Int = 1000

  package static func isAvailable(in cluster: ClusterSpec) -> Bool {
    cluster.manages(.servers)
      && Catalog.standard.has(.webhooks, at: cluster.kubernetes.version.minor)
  }

  /// Returns the names that the live object blocks, oldest first.
  package static func names(in object: JSONValue) -> [String] {
    let selector: JSONValue? = object["webhooks"]?[0]?["objectSelector"]
    let values: [JSONValue] = selector?["matchExpressions"]?[0]?["values"]?.array ?? []
    return values.compactMap(\.string).filter { !$0.isEmpty }
  }

  /// Returns the object that blocks the `removed` and the `present` names, unless the spec has them.
  ///
  /// `present` is nil if the cluster has no such object. An existing object stays even without
  /// names, because a run deletes objects only after it has waited for its nodes.
  package static func object(removed: Set<String>, present: [String]?, in cluster: ClusterSpec)
    -> ClusterObject?
  {
    let hosts: Set<String> = Set(cluster.hosts.map(\.name))
    let all: [String] = ((present ?? []) + removed.sorted()).distinct.filter { !hosts.contains($0) }
    guard present != nil || !all.isEmpty else { return nil }
    let expired: Set<String> = Set(all.filter { !removed.contains($0) }.dropLast(memory))
    // The list must not be empty, and no host has the empty name.
    let values: [String] = [""] + all.filter { !expired.contains($0) }
    let term: JSONValue = [
      "key": "kubernetes.io/hostname", "operator": "In", "values": .strings(values),
    ]
    let rule: JSONValue = [
      "apiGroups": [""], "apiVersions": ["v1"], "resources": ["nodes"], "operations": ["CREATE"],
      "scope": "Cluster",
    ]
    let webhook: JSONValue = [
      "name": "host-was-removed.kubewright.invalid",
      "clientConfig": ["url": "https://127.0.0.1:0/add-the-host-to-the-spec"],
      "rules": [rule], "objectSelector": ["matchExpressions": [term]], "failurePolicy": "Fail",
      "sideEffects": "None", "admissionReviewVersions": ["v1"],
    ]
    return ClusterObject(
      name: title,
      path: path,
      collection: collection,
      content: [
        "apiVersion": .string(version), "kind": "ValidatingWebhookConfiguration",
        "metadata": ["name": .string(name)], "webhooks": [webhook],
      ],
      summary: "new",
      reason: "Keeps removed hosts that still have their keys from registering as nodes."
    )
  }
}
