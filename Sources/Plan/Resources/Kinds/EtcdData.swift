// SPDX-License-Identifier: Apache-2.0

package import Values

/// The data directory of an etcd service that another installer set up, which Kubewright's etcd
/// service takes over.
package struct EtcdData: Sendable, Equatable {
  /// The directory that the other service uses.
  package var directory: String
  package var reason: String

  package init(directory: String, reason: String) {
    self.directory = directory
    self.reason = reason
  }
}

extension EtcdData: HostResource {
  package static let kind = "etcd-data"
  private static let home = "/var/lib/etcd"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: directory) }
  package var fingerprint: Digest { Digest(of: directory) }

  /// Observes nothing, because the host's facts show whether the data exists.
  package func observe(as label: String, in script: inout ObservationScript) {}

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    change(
      .remove,
      directory == Self.home ? "belongs to etcd's own user" : "linked from \(Self.home)"
    )
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    Self.removal(of: ManifestEntry(id: id))
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "take_etcd_data \(Shell.command([entry.id.name, home, "etcd:etcd"])) || return 1\n"
  }

  package static let functions = [Shell.library(PackageResources.etcd_data_sh)]
}
