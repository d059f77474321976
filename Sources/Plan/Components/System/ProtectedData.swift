// SPDX-License-Identifier: Apache-2.0

package import Resources
import Values

/// A directory whose contents no run can recreate, so removing it loses data.
///
/// It is recognized by its path, the only detail that host manifests of all Kubewright versions
/// have.
package enum ProtectedData: Sendable, CaseIterable {
  case etcd
  case snapshots
  case auditLogs
  case pods

  /// Returns the directory whose data is deleted with a manifest entry; nil if there is none.
  package init?(deletedWith entry: ManifestEntry) {
    let id: ResourceID = entry.id.atUsualPath
    guard let directory = Self.allCases.first(where: { $0.resource.id == id }),
      Directory.removesContents(of: entry)
    else { return nil }
    self = directory
  }

  var resource: Resource {
    switch self {
    case .etcd:
      directory(Layout.etcdData, owner: "etcd", "The data of the etcd member (CIS 1.1.11, 1.1.12).")
    case .snapshots:
      directory(EtcdSnapshots.directory, "Snapshots of etcd, which hold everything in the API.")
    case .auditLogs: directory(Layout.auditLogs, "The audit log, for root only.")
    case .pods: directory(Layout.kubelet, mode: 0o755, "The kubelet's pods and volumes.")
    }
  }

  private func directory(
    _ path: String,
    mode: FileMode = 0o700,
    owner: String = "root",
    _ reason: String
  ) -> Resource {
    .directory(
      Directory(
        path: path,
        mode: mode,
        owner: owner,
        group: owner,
        ownsContents: true,
        reason: reason
      )
    )
  }
}
