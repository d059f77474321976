// SPDX-License-Identifier: Apache-2.0

import Values

/// Helm's annotations on chart objects and on the output of `helm template`.
///
/// Source: pkg/release/v1/util/manifest_sorter.go and pkg/action/validate.go of Helm.
extension APIObject {
  /// The hook events of an installation or upgrade; `crd-install` comes from Helm 2.
  private static let installEvents: Set<String> = [
    "crd-install", "pre-install", "post-install", "pre-upgrade", "post-upgrade",
  ]
  private static let releaseKeys = ["meta.helm.sh/release-namespace", "meta.helm.sh/release-name"]

  /// The events for which Helm creates the object; empty for an object that is not a hook.
  package var hookEvents: Set<String> { Set(words(of: "helm.sh/hook")) }

  /// Whether Helm creates the object only for other events, such as deleting, rolling back or
  /// testing.
  package var isUnusedHook: Bool {
    !hookEvents.isEmpty && hookEvents.isDisjoint(with: Self.installEvents)
  }

  /// Whether the object stays in the cluster when its chart no longer has it.
  package var isKept: Bool { words(of: "helm.sh/resource-policy") == ["keep"] }

  /// Whether the object is a hook that is deleted when all hooks of its event have succeeded.
  package var isTemporaryHook: Bool {
    !hookEvents.isEmpty && words(of: "helm.sh/hook-delete-policy").contains("hook-succeeded")
      && !groupKind.holdsOthersData
  }

  /// Kubewright's annotation for a Secret whose initial values a chart generated.
  package static let generatedKey = "kubewright/generated"

  package var isSecret: Bool { groupKind == GroupKind("Secret") }

  /// The release that the object belongs to, `NAMESPACE/NAME`; empty if there is none.
  package var release: String { Self.releaseKeys.flatMap(words).joined(separator: "/") }

  /// Returns the object with Helm's release ownership annotations.
  package func owned(by release: String, in namespace: String) -> Self {
    annotated(Dictionary(uniqueKeysWithValues: zip(Self.releaseKeys, [namespace, release])))
  }

  /// Returns the items of a comma-separated annotation, in lower case.
  package func words(of annotation: String) -> [String] {
    (view.annotation(annotation) ?? "")
      .split { $0 == "," || $0.isWhitespace }.map { $0.lowercased() }
  }
}
