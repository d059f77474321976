// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
import Values

/// The RuntimeClass and annotations that select the runtime of a pod.
package struct HandlerRequest: Sendable, Equatable {
  /// nil for the default runtime, or if the cluster has no RuntimeClass.
  package var runtimeClass: String?
  package var annotations: [String: String]

  /// Selects a handler.
  ///
  /// Without a RuntimeClass, only an annotation can select a handler, and only one named
  /// `untrusted`. Spec validation requires that name on such clusters.
  package init(
    for handler: HandlerSpec,
    on host: HostSpec,
    in cluster: ClusterSpec
  ) {
    let minor = cluster.kubernetes.version.minor
    let hasClasses = !Catalog.standard.fact(.runtimeClassAPIVersion, at: minor).isEmpty
    runtimeClass = hasClasses ? handler.name : nil
    annotations = [:]
    switch host.runtime.engine {
    case .crio where Self.isByTrust(handler.name, crio: host.runtime.version ?? minor):
      annotations[Self.trustedSandbox] = "false"
    case .containerd where !hasClasses: annotations[Self.untrustedWorkload] = "true"
    case .crio, .containerd, .docker: break
    }
  }

  /// Selects the default runtime.
  package init(usualOn host: HostSpec, in cluster: ClusterSpec) {
    runtimeClass = nil
    let crio = host.runtime.version ?? cluster.kubernetes.version.minor
    let knowsTrust =
      host.runtime.engine == .crio && Catalog.standard.has(.crioTrustedSandbox, at: crio)
    annotations = knowsTrust ? [Self.trustedSandbox: "true"] : [:]
  }

  /// Whether the handler is CRI-O's runtime for untrusted workloads at that minor, without its own
  /// table.
  static func isByTrust(_ name: String, crio minor: Minor) -> Bool {
    name == "untrusted" && Catalog.standard.has(.crioTrustedSandbox, at: minor)
  }

  /// Source: cri-o pkg/annotations/annotations.go of 1.11 to 1.13.
  static let trustedSandbox: String = "io.kubernetes.cri-o.TrustedSandbox"

  /// Selects the handler with the name `untrusted`.
  ///
  /// Source: containerd pkg/cri/annotations/annotations.go of 1.6.
  private static let untrustedWorkload = "io.kubernetes.cri.untrusted-workload"
}
