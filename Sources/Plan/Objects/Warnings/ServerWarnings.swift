// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// The API server's warnings about an object that it accepts.
package struct ServerWarnings: Sendable {
  private let object: APIObject
  private let texts: [String]

  private static let labelPrefix: String = "pod-security.kubernetes.io/"

  package init(_ texts: [String], about object: APIObject) {
    self.object = object
    self.texts = texts
  }

  /// The message for users; nil if they cannot act on it.
  package var message: String? {
    // Users cannot change Kubewright's own objects, except for a namespace's Pod Security level.
    guard !texts.isEmpty, object.isFromUser || object.kind == "Namespace" else { return nil }
    var failure: Failure = object.failure(
      "the API server warns",
      why: texts.joined(separator: "; ")
    )
    failure.why = failure.why.map { TerminalText.escape($0) }
    if texts.contains(where: Self.isAboutPodSecurity) {
      let remedy: String = Self.podSecurityRemedy(
        in: object.namespace ?? "default",
        isFromChart: !object.release.isEmpty
      )
      failure.remedy = "if its pods are refused, \(remedy)"
    }
    return failure.description
  }

  /// Returns the message for a plan with the changes `pending`; nil if the object does not change.
  ///
  /// Pod Security warnings are dropped if the plan sets the namespace's level, because the dry run
  /// saw the old level.
  package func message(among pending: [ObjectComparison.Pending]) -> String? {
    guard !texts.isEmpty, pending.contains(where: { $0.object.identity == object.identity }) else {
      return nil
    }
    let getsLevel: Bool = pending.contains { other in
      let labels: [String: JSONValue] = other.object.content["metadata"]?["labels"]?.object ?? [:]
      return other.object.kind == "Namespace" && other.object.name == object.namespace ?? "default"
        && labels.keys.contains { $0.hasPrefix(Self.labelPrefix) }
    }
    return Self(texts.filter { !getsLevel || !Self.isAboutPodSecurity($0) }, about: object).message
  }

  private static func isAboutPodSecurity(_ text: String) -> Bool {
    text.hasPrefix("would violate PodSecurity")
  }

  /// Returns the remedy for pods that their namespace's Pod Security level forbids.
  package static func podSecurityRemedy(in namespace: String, isFromChart: Bool) -> String {
    // Other workloads share these namespaces, and a chart's `podSecurity` cannot change them.
    let isShared: Bool = ["default", "kube-public"].contains(namespace)
    guard !isFromChart else {
      return (isShared ? "give the chart its own namespace, and " : "")
        + "set `podSecurity: privileged` for the chart in spec.charts"
    }
    return "remove those settings from the manifest, or "
      + (isShared
        ? "move the workload to its own Namespace"
        : "add the Namespace \(namespace) to the manifests")
      + " with the labels `\(labelPrefix)enforce: privileged` and `\(labelPrefix)warn: privileged`"
  }
}
