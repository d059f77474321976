// SPDX-License-Identifier: Apache-2.0

/// Sorts objects so that each is created after its dependencies.
package enum ApplyOrder {
  /// Kinds that other objects depend on, in this order; kinds not named here follow.
  private static let first = [
    "Namespace", "CustomResourceDefinition", "PriorityClass", "PodSecurityPolicy", "RuntimeClass",
    "ResourceQuota", "LimitRange", "NetworkPolicy", "ServiceAccount", "Secret", "ConfigMap",
    "StorageClass", "PersistentVolume", "PersistentVolumeClaim", "ClusterRole",
    "ClusterRoleBinding", "Role", "RoleBinding", "Service",
  ]

  /// Kinds that can block requests for other objects until their servers run.
  private static let last = [
    "APIService", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
  ]

  /// Returns the sorted objects; those of one kind keep their order.
  package static func sorted(_ objects: [APIObject]) -> [APIObject] {
    objects.enumerated()
      .sorted { (rank($0.element), $0.offset) < (rank($1.element), $1.offset) }
      .map(\.element)
  }

  /// Built-in kinds whose objects admission does not read when it completes or checks another object.
  private static let independent: Set<String> = [
    "Deployment", "StatefulSet", "DaemonSet", "CronJob", "Ingress", "HorizontalPodAutoscaler",
    "PodDisruptionBudget",
  ]

  /// Returns a name that neighbors in the order share if they can be applied at the same time.
  ///
  /// Other kinds keep their order: an Ingress gets only a default class that exists before it.
  package static func batch(of object: APIObject) -> String {
    // The parent names the kinds of the members, so an interrupted run finds them.
    if ApplySet.isParent(object) { return "parent" }
    return object.isBuiltIn && independent.contains(object.kind) ? "" : "\(object.groupKind)"
  }

  /// Returns the kinds in deletion order: a webhook without its pods could block other deletions.
  package static func forRemoval(_ kinds: [GroupKind]) -> [GroupKind] {
    kinds.filter { last.contains($0.kind) } + kinds.filter { !last.contains($0.kind) }
  }

  /// Whether the object makes the API server call another server.
  package static func callsServer(_ object: APIObject) -> Bool { last.contains(object.kind) }

  package static func mayRejectPods(_ object: APIObject) -> Bool {
    object.groupKind.group == "admissionregistration.k8s.io"
      || ["ResourceQuota", "LimitRange"].contains(object.kind)
  }

  /// Whether a change of the object may change the API server's answer to other objects.
  package static func altersAnswers(_ object: APIObject) -> Bool {
    mayRejectPods(object) || callsServer(object) || object.kind == "CustomResourceDefinition"
  }

  /// Whether the object may need a running pod: to serve it, or to define its kind.
  package static func needsPods(_ object: APIObject) -> Bool { rank(object) > first.count }

  private static func rank(_ object: APIObject) -> Int {
    if let index = first.firstIndex(of: object.kind) { return index }
    if let index = last.firstIndex(of: object.kind) { return first.count + 2 + index }
    // Custom resources are last, because a workload often serves their webhook.
    return first.count + (object.isBuiltIn ? 0 : 1)
  }
}

extension APIObject {
  /// Whether its API group is built into Kubernetes.
  fileprivate var isBuiltIn: Bool {
    let group = groupKind.group
    return !group.contains(".") || group.hasSuffix(".k8s.io")
  }
}
