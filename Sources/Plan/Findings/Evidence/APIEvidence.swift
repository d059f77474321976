// SPDX-License-Identifier: Apache-2.0

package import Values

/// The state of the API and the add-ons, as the API reports it.
package struct APIEvidence: Sendable {
  /// When the leader of each component last renewed its lease, in seconds since 1970.
  package var leases: [String: Int] = [:]
  package var deadWebhooks: [Webhook] = []
  package var deadExtensions: [Extension] = []
  package var stuckNamespaces: [StuckNamespace] = []
  package var stuckNodes: [StuckNode] = []
  package var addons: [Addon] = []
  /// The titles of the add-ons' objects that do not exist.
  package var missingObjects: [String] = []
  /// The charts' certificates that are due for renewal.
  package var expiries: [Expiry] = []
  /// The API server's error from a dry-run pod creation.
  package var podError: String?
  /// The names of the NetworkPolicy objects that block traffic in kube-system.
  package var closingPolicies: [String] = []
  /// The NetworkPolicy objects, as `NAMESPACE/NAME`; read only if nothing enforces them.
  package var unenforcedPolicies: [String] = []

  /// The permissions that the cluster's own components lack.
  package var missingPermissions: [Permission] = []
  /// The Deployments, as `NAMESPACE/NAME`, on which no controller acts.
  package var ignoredDeployments: [String] = []
  /// The pods that the scheduler has not looked at.
  package var ignoredPods: [String] = []
  /// The pods that are far past their grace period, as `NAMESPACE/NAME` by node name.
  package var overduePods: [String: [String]] = [:]
  /// The nodes with a pod that is a few seconds past its grace period, which alone is no fault.
  package var nodesWithLatePods: Set<String> = []
  /// The pods that an annotation marks as untrusted; read only if the spec has a sandbox.
  package var untrustedPods: [JSONValue] = []
  /// Whether all ServiceCIDR objects are being deleted.
  package var hasDeletedServiceNetwork: Bool = false
  /// Read only if a node waits for a cloud controller manager.
  package var cloudControllers: [CloudController]?

  package init() {}

  /// An admission webhook that fails closed: the API rejects writes if it does not respond.
  package struct Webhook: Sendable {
    let name: String
    /// The kind and name of its webhook configuration.
    let configuration: String
    package let namespace: String
    package let service: String
    let resources: [String]
    /// Whether the webhook applies to built-in Kubernetes kinds, not only to one application.
    let blocksWorkloads: Bool

    package static func all(in object: JSONValue, kind: String) -> [Self] {
      (object["webhooks"]?.array ?? []).compactMap { hook in
        func listed(_ key: String) -> [String] {
          (hook["rules"]?.array ?? []).flatMap { $0[key]?.array ?? [] }.compactMap(\.string)
            .distinct
        }
        guard hook["failurePolicy"] == "Fail", let service = hook["clientConfig"]?["service"],
          !listed("resources").isEmpty
        else { return nil }
        let isOptIn = ["namespaceSelector", "objectSelector"].contains { key in
          let operators = (hook[key]?["matchExpressions"]?.array ?? []).compactMap {
            $0["operator"]?.string
          }
          return hook[key]?["matchLabels"] != nil
            || operators.contains(where: ["In", "Exists"].contains)
        }
        return Self(
          name: hook["name"]?.string ?? "",
          configuration: "\(kind)/\(object.objectName)",
          namespace: service["namespace"]?.string ?? "",
          service: service["name"]?.string ?? "",
          resources: listed("resources"),
          blocksWorkloads: !isOptIn && listed("apiGroups").contains { !$0.contains(".") }
        )
      }
    }
  }

  /// An APIService that is not available.
  package struct Extension: Sendable {
    let name: String
    let namespace: String
    let service: String
    let message: String

    package init?(_ object: JSONValue) {
      guard let target = object["spec"]?["service"],
        let condition = object.conditions(with: "False").first(where: { $0["type"] == "Available" })
      else { return nil }
      name = object.objectName
      message = condition["message"]?.string ?? ""
      namespace = target["namespace"]?.string ?? ""
      service = target["name"]?.string ?? ""
    }
  }

  package struct StuckNamespace: Sendable {
    let name: String
    let messages: [String]

    /// Returns nil unless the object has waited for finalizers for a minute.
    package init?(_ object: JSONValue, at now: Timestamp) {
      let conditions = object.conditions(with: "True")
      guard
        let since = object["metadata"]?["deletionTimestamp"]?.string.flatMap(
          Timestamp.init(rfc3339:)
        ),
        since.advanced(bySeconds: 60) < now,
        conditions.contains(where: { $0["type"] == "NamespaceFinalizersRemaining" })
      else { return nil }
      name = object.objectName
      messages = conditions.compactMap { $0["message"]?.string }
    }
  }

  package struct StuckNode: Sendable {
    let name: String
    let finalizers: [String]

    /// Returns nil unless the Node is being deleted, and no controller can still be draining it.
    package init?(_ object: JSONValue) {
      guard object["metadata"]?["deletionTimestamp"] != nil,
        !object.conditions(with: "True").contains(where: { $0["type"] == "Ready" })
      else { return nil }
      name = object.objectName
      finalizers = (object["metadata"]?["finalizers"]?.array ?? []).compactMap(\.string)
    }
  }

  package struct Addon: Sendable {
    package let name: String
    /// Whether `up` applies the add-on.
    package var isOurs: Bool = true
    /// Whether its priority class marks it as critical.
    let isCritical: Bool
    package let wanted: Int
    package let ready: Int
    /// Why one of its pods does not run, with that pod's node.
    package var problem: Failure?

    /// Reads a Deployment.
    package init(_ object: JSONValue) {
      name = object.objectName
      let priority: String? = object["spec"]?["template"]?["spec"]?["priorityClassName"]?.string
      isCritical = priority?.hasPrefix("system-") == true
      wanted = object["spec"]?["replicas"]?.integer ?? 1
      ready = object["status"]?["readyReplicas"]?.integer ?? 0
      let refusal = object.conditions(with: "True").first { $0["type"] == "ReplicaFailure" }
      problem = refusal?["message"]?.string.map { Failure(.step, $0) }
    }
  }
}

extension JSONValue {
  fileprivate var objectName: String { self["metadata"]?["name"]?.string ?? "" }

  func conditions(with status: JSONValue) -> [JSONValue] {
    (self["status"]?["conditions"]?.array ?? []).filter { $0["status"] == status }
  }
}
