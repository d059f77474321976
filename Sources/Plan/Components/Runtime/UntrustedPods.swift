// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Manifests
package import Spec
import Values

/// Keeps pods that CRI-O's annotation marks as untrusted off the host's kernel.
///
/// Only CRI-O up to 1.13 reads the annotation. Other runtimes start such a pod like any other.
package enum UntrustedPods {
  package static let annotation: String = HandlerRequest.trustedSandbox

  /// Returns the names of the handlers whose pods have a kernel of their own, sorted.
  package static func sandboxes(in cluster: ClusterSpec) -> [String] {
    let handlers: [HandlerSpec] = cluster.hosts(with: .worker).flatMap(\.runtime.handlers)
    return Set(handlers.filter { $0.kernel == .own }.map(\.name)).sorted()
  }

  /// Whether a pod has the annotation with any value but `true`, as CRI-O reads it.
  ///
  /// Source: cri-o v1.11.15 server/sandbox_run.go, trustedSandbox.
  package static func includes(_ pod: PodView) -> Bool {
    pod.annotation(annotation).map { $0 != "true" } ?? false
  }

  /// Whether the runtime of `host` runs a pod in one of its sandboxes.
  package static func isSandboxed(_ pod: PodView, on host: HostSpec, in cluster: ClusterSpec)
    -> Bool
  {
    let runtimeClass: String? = pod.runtimeClass
    return host.runtime.handlers.filter { $0.kernel == .own }.contains { handler in
      let request = HandlerRequest(for: handler, on: host, in: cluster)
      if let runtimeClass { return runtimeClass == request.runtimeClass }
      return request.annotations.contains { key, value in
        key == annotation || pod.annotation(key) == value
      }
    }
  }

  /// Returns the policy that refuses such pods unless they name a sandbox; none without sandboxes,
  /// or if the release has no such policies.
  ///
  /// The policy has the spec's name, because several specs may add workers to one EKS cluster.
  static func policy(_ cluster: ClusterSpec) -> [ClusterObject] {
    let names: [String] = sandboxes(in: cluster)
    guard !names.isEmpty,
      Catalog.standard.has(.admissionPolicies, at: cluster.kubernetes.version.minor)
    else { return [] }
    let key: String = annotation.jsonQuoted
    let list: String = names.map(\.jsonQuoted).joined(separator: ", ")
    return AdmissionPolicy(
      name: "kubewright-untrusted-\(cluster.name)",
      resource: "pods",
      test: "!has(object.metadata.annotations) || !(\(key) in object.metadata.annotations) "
        + "|| object.metadata.annotations[\(key)] == \"true\" "
        + "|| has(object.spec.runtimeClassName) && object.spec.runtimeClassName in [\(list)]",
      message: "the annotation \(annotation) marks this pod as untrusted, but the runtime ignores "
        + "it, and would use the host's kernel: set runtimeClassName to "
        + names.joined(separator: " or "),
      reason: "Refuses untrusted pods that would run on the host's kernel."
    ).objects
  }
}
