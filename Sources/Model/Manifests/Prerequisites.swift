// SPDX-License-Identifier: Apache-2.0

import Values

/// The objects of a run that change what the API server accepts of later ones.
///
/// A dry run sees the cluster without them, so its refusal may not last.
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

  /// Whether the API server may accept `object` once they are applied: its kind gets another
  /// schema, or admission forbids it now, as it does a pod whose service account is new.
  package func mayAccept(_ object: APIObject, isForbidden: Bool) -> Bool {
    if redefined.contains(object.groupKind) { return true }
    let namespace = object.namespace ?? "default"
    return isForbidden
      && admitting.contains { other in
        (other.kind == "Namespace" ? other.name : other.namespace ?? namespace) == namespace
      }
  }
}
