// SPDX-License-Identifier: Apache-2.0

package import Manifests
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
  package var untrustedPods: [PodView] = []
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
          configuration: "\(kind)/\(ObjectView(object).name)",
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

    package init?(_ object: ObjectView) {
      guard let target = object.spec["service"], let condition = object.condition("Available"),
        condition.isFalse
      else { return nil }
      name = object.name
      message = condition.message ?? ""
      namespace = target["namespace"]?.string ?? ""
      service = target["name"]?.string ?? ""
    }
  }

  package struct StuckNamespace: Sendable {
    let name: String
    let messages: [String]

    /// Returns nil unless the object has waited for finalizers for a minute.
    package init?(_ object: ObjectView, at now: Timestamp) {
      guard let since = object.deletionTime, since.advanced(bySeconds: 60) < now,
        object.condition("NamespaceFinalizersRemaining")?.isTrue == true
      else { return nil }
      name = object.name
      messages = object.conditions.filter(\.isTrue).compactMap(\.message)
    }
  }

  package struct StuckNode: Sendable {
    let name: String
    let finalizers: [String]

    /// Returns nil unless the Node is being deleted, and no controller can still be draining it.
    package init?(_ object: NodeView) {
      guard object.isTerminating, !object.isReady else { return nil }
      name = object.name
      finalizers = object.finalizers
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
    package init(_ object: WorkloadView) {
      name = object.name
      isCritical = object.template.priorityClass?.hasPrefix("system-") == true
      wanted = object.replicas
      ready = object.count("readyReplicas")
      if let refusal = object.condition("ReplicaFailure"), refusal.isTrue {
        problem = refusal.message.map { Failure(.step, $0) }
      }
    }
  }
}
