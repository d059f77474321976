// SPDX-License-Identifier: Apache-2.0

package import Values

/// A kubeadm static pod that is removed because a service now runs its component.
package struct StaticPod: Sendable, Equatable {
  /// The name of its component and of its manifest, such as `kube-apiserver`.
  package var binary: String
  package var reason: String

  package init(binary: String, reason: String) {
    self.binary = binary
    self.reason = reason
  }
}

extension StaticPod: HostResource {
  package static let kind = "static-pod"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: binary) }
  package var fingerprint: Digest { Digest(of: binary) }

  /// Observes nothing, because the host's facts show whether the pod exists.
  package func observe(as label: String, in script: inout ObservationScript) {}

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    change(.remove, "becomes a service")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    Self.removal(of: ManifestEntry(id: id))
  }

  package static func removal(of entry: ManifestEntry) -> String {
    // The etcd pod ran as root, so its data must be handed over to the etcd user.
    let data = entry.id.name == "etcd" ? ["/var/lib/etcd", "etcd:etcd"] : []
    return "end_pod \(Shell.command([entry.id.name] + data)) || return 1\n"
  }

  package static let functions = [Shell.library(PackageResources.static_pods_sh)]
}
