// SPDX-License-Identifier: Apache-2.0

package import Values

/// A permission without which one of the cluster's own components cannot work.
package struct Permission: Sendable {
  let component: String
  let user: String
  let verb: String
  /// `GROUP/RESOURCE`, with a subresource after another slash; the core group is empty.
  let resource: String

  /// All of these exist since Kubernetes 1.11.
  ///
  /// Source: plugin/pkg/auth/authorizer/rbac/bootstrappolicy of Kubernetes.
  private static let ofControllers: [(account: String, verb: String, resource: String)] = [
    ("deployment-controller", "create", "apps/replicasets"),
    ("replicaset-controller", "create", "/pods"), ("daemon-set-controller", "create", "/pods"),
    ("statefulset-controller", "create", "/pods"), ("job-controller", "create", "/pods"),
    ("endpoint-controller", "update", "/endpoints"),
    ("service-account-controller", "create", "/serviceaccounts"),
    ("node-controller", "update", "/nodes"), ("namespace-controller", "delete", "/namespaces"),
    ("generic-garbage-collector", "delete", "/pods"),
  ]

  /// Returns one permission for each component; `hasDNS` tells whether Kubewright runs CoreDNS.
  package static func all(of release: KubernetesVersion?, hasDNS: Bool) -> [Self] {
    var accounts: [(account: String, verb: String, resource: String)] = ofControllers
    // Both controllers run by default from 1.20 on.
    if let release, release >= KubernetesVersion(1, 20, 0) {
      accounts += [
        ("endpointslice-controller", "create", "discovery.k8s.io/endpointslices"),
        ("root-ca-cert-publisher", "create", "/configmaps"),
      ]
    }
    if hasDNS { accounts.append(("coredns", "watch", "/services")) }
    var users: [(component: String, user: String, verb: String, resource: String)] = [
      ("kube-controller-manager", "system:kube-controller-manager", "watch", "apps/deployments"),
      ("kube-scheduler", "system:kube-scheduler", "create", "/pods/binding"),
    ]
    users += accounts.map { ($0, "system:serviceaccount:kube-system:\($0)", $1, $2) }
    return users.map { Self(component: $0, user: $1, verb: $2, resource: $3) }
  }

  /// The API paths of the ClusterRole and its binding; not valid for an add-on's permission.
  package var builtInObjects: [String] {
    let name: String = user == "system:\(component)" ? user : "system:controller:\(component)"
    return ["clusterroles", "clusterrolebindings"].map {
      "/apis/rbac.authorization.k8s.io/v1/\($0)/\(name)"
    }
  }

  /// The SubjectAccessReview that checks this permission; the API server does not store it.
  package var review: JSONValue {
    let parts: [Substring] = resource.split(separator: "/", omittingEmptySubsequences: false)
    let names: [String] = ["group", "resource", "subresource"]
    var attributes: [String: JSONValue] = ["verb": .string(verb)]
    for (name, part) in zip(names, parts) { attributes[name] = .string(String(part)) }
    return [
      "apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview",
      "spec": [
        "user": .string(user), "groups": ["system:authenticated"],
        "resourceAttributes": .object(attributes),
      ],
    ]
  }
}
