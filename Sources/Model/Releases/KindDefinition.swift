// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// The kind that a CustomResourceDefinition adds.
package struct KindDefinition: Sendable {
  package let kind: GroupKind
  let isNamespaced: Bool
  private let versions: [String]

  /// Returns nil for other objects.
  package init?(_ object: APIObject) {
    guard object.kind == "CustomResourceDefinition", let spec = object.content["spec"],
      let group = spec["group"]?.string, let name = spec["names"]?["kind"]?.string
    else { return nil }
    kind = GroupKind(group: group, kind: name)
    isNamespaced = spec["scope"] != "Cluster"
    versions = (spec["versions"]?.array ?? []).compactMap { $0["name"]?.string }
  }

  /// The names under which templates find it in `.Capabilities.APIVersions`.
  package var capabilities: [String] {
    versions.flatMap { ["\(kind.group)/\($0)", "\(kind.group)/\($0)/\(kind.kind)"] }
  }
}

/// Guesses which kinds are namespaced when no API server is available.
///
/// A wrong guess affects only plans: the API server ignores the namespace of a cluster-scoped kind.
package struct KindScopeGuesser: Sendable {
  /// Source: `kubectl api-resources --namespaced=false`, limited to the kinds that charts use.
  private static let withoutNamespace: Set<String> = [
    "APIService", "CSIDriver", "ClusterRole", "ClusterRoleBinding", "CustomResourceDefinition",
    "DeviceClass", "FlowSchema", "IngressClass", "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding", "MutatingWebhookConfiguration", "Namespace",
    "PersistentVolume", "PodSecurityPolicy", "PriorityClass", "PriorityLevelConfiguration",
    "RuntimeClass", "StorageClass", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration", "VolumeAttributesClass",
  ]

  private let definitions: [KindDefinition]

  package init(defined objects: [APIObject]) {
    definitions = objects.compactMap(KindDefinition.init)
  }

  package func isNamespaced(_ kind: GroupKind) -> Bool {
    definitions.first { $0.kind == kind }?.isNamespaced
      ?? !Self.withoutNamespace.contains(kind.kind)
  }
}
