// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec

/// The directory in which runtimes look for a pod network.
package enum CNIDirectory {
  /// Returns the paths of the files that a runtime would prefer to the cluster's own.
  ///
  /// A runtime uses the first file in name order. CRI-O's example files do not count, because
  /// Kubewright removes them. Multus does not count on an existing node, where it delegates each
  /// pod to the cluster's network; on a new host, it is a leftover.
  package static func rivals(
    among names: [String],
    on host: HostSpec,
    in cluster: ClusterSpec,
    isMember: Bool
  ) -> [String] {
    var removed = host.runtime.engine == .crio ? CRIOFiles.packagedNetworks : []
    if isMember { removed += ["00-multus.conf", "00-multus.conflist"] }
    let own = cluster.network.cni.preset?.remains.paths ?? []
    // With a preset on a new host, every file counts, whatever its name: pods would start with it
    // before the preset has written its own.
    let used: String? =
      cluster.network.podNetwork != nil
      ? InstalledPodNetwork.configuration
      : own.first { isMember && $0.hasPrefix(Layout.cniConfigurations) }
    return names.filter { !removed.contains($0) }.map { "\(Layout.cniConfigurations)/\($0)" }
      .filter { path in used.map { path < $0 } ?? true }
      .filter { !own.contains($0) }.sorted()
  }
}
