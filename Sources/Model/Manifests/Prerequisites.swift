// SPDX-License-Identifier: Apache-2.0

import Values

/// The objects of a run that affect whether the API server accepts later objects.
///
/// A dry run sees the cluster without these objects, so a rejection may be temporary.
package struct Prerequisites: Sendable {
  /// The kinds that admission plugins read before they forbid an object.
  private static let readByAdmission: Set<String> = [
    "Namespace", "ServiceAccount", "PriorityClass", "RuntimeClass", "PodSecurityPolicy",
    "ResourceQuota", "LimitRange", "StorageClass",
  ]

  private let redefined: Set<GroupKind>
  private let admitting: [APIObject]

  /// `changing` has the objects that the run creates or updates.
  package init(changing: [APIObject]) {
    redefined = Set(
      changing.filter { $0.kind == "CustomResourceDefinition" }.map {
        let spec = $0.content["spec"]
        return GroupKind(
          group: spec?["group"]?.string ?? "",
          kind: spec?["names"]?["kind"]?.string ?? ""
        )
      }
    )
    admitting = changing.filter { Self.readByAdmission.contains($0.kind) }
  }

  /// Whether the API server may accept `object` once the prerequisites are applied: either its
  /// kind's schema changes, or admission currently forbids it, like a pod with a new service
  /// account.
  package func mayAccept(_ object: APIObject, isForbidden: Bool) -> Bool {
    if redefined.contains(object.groupKind) { return true }
    let namespace = object.namespace ?? "default"
    return isForbidden
      && admitting.contains { other in
        (other.kind == "Namespace" ? other.name : other.namespace ?? namespace) == namespace
      }
  }
}
