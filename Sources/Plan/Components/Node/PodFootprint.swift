// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec

/// The state that pods leave behind on a node, for `reset` to remove.
///
/// It comes first in the stage `workers`, and `reset` works in reverse order. So `reset` removes it
/// after the kubelet, kube-proxy and the runtime have stopped, and before it removes their
/// directories.
package enum PodFootprint: Component {
  package static let name = "pods"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker else { return [] }
    let network = context.cluster.network
    let podNetwork = network.podNetwork
    var interfaces = podNetwork.map { [$0.bridge] + $0.interfaces } ?? []
    if network.proxyMode == .ipvs { interfaces.append("kube-ipvs0") }
    let isCRIO = context.host.runtime.engine == .crio
    var footprint = Footprint(
      name: name,
      interfaces: interfaces,
      mountsBelow: [Layout.kubelet, isCRIO ? "/run/containers" : "/run/containerd"]
        + Handlers.mountDirectories(context),
      chainPrefixes: ["KUBE-", Footprint.cniPrefix, "KUBEWRIGHT-"]
        + (podNetwork?.chainPrefixes ?? []),
      networkNamespacePrefixes: ["cni-"],
      pinnedNamespaces: isCRIO,
      containers: true,
      dockerContainers: context.host.runtime.engine == .docker,
      // The table that pkg/proxy/nftables of kubernetes creates.
      nftTables: network.proxyMode == .nftables ? ["kube-proxy"] : [],
      vpcCNI: context.eks != nil && context.eks?.hybrid == nil,
      reason: "`reset` removes what pods leave behind."
    )
    // Presets share this footprint. A separate footprint would be cleaned up as soon as the user
    // takes over a preset's chart, while its network still runs.
    for remains in context.cluster.presets.map(\.remains) {
      footprint.interfaces += remains.interfaces
      footprint.chainPrefixes += remains.chainPrefixes
      footprint.nftTables += remains.nftTables
      footprint.networkPaths += remains.paths
    }
    return [StagedResource(.workers, .footprint(footprint))]
  }
}
