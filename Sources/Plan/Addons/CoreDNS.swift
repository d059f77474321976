// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Computes the values for coredns.yaml: the configuration, and the number and placement of pods.
enum CoreDNS {
  static func values(_ context: AddonContext, image: String) -> [String: JSONValue] {
    let cluster: ClusterSpec = context.cluster
    let eligible: [String] = cluster.workers(tolerating: Taint.controlPlaneKeys).map(\.name)
    let present: [String] = eligible.filter { !context.absent.contains($0) }
    let lacking: Set<String> = Set(eligible.filter { context.hasNameServer[$0] == false })
    // Cluster DNS must not depend on a minority of the nodes.
    let resolves: Bool = present.count { context.hasNameServer[$0] == true } >= lacking.count
    let corefile: String = Corefile.text(cluster, hasNameServers: resolves)
    // If CoreDNS forwards to resolv.conf, it does not start on a node without a name server.
    let needsResolvConf: Bool = corefile != Corefile.text(cluster, hasNameServers: false)
    let avoided: [String] = needsResolvConf ? lacking.sorted() : []
    let nodes: Int = Set(present).subtracting(avoided).count
    // One replica for every 16 nodes, but at least two if there are two nodes.
    let replicas: Int = max(1, min(nodes, max(2, (nodes + 15) / 16)))
    let isAlone: Bool = replicas == 1
    let revision: Digest = Digest(
      of: image + corefile + (isAlone ? "alone" : "") + avoided.joined(separator: " ")
    )
    return [
      "corefile": .string(corefile),
      "clusterIP": .string(cluster.network.dnsServiceAddress.description),
      "revision": .string(revision.short),
      "replicas": .integer(replicas),
      "hasSeveralReplicas": .bool(!isAlone),
      // A restart within the same revision must stop an old pod first if the other nodes are
      // cordoned or down.
      "maxUnavailable": .integer(isAlone ? 0 : 1),
      "avoidsNodes": .bool(!avoided.isEmpty),
      "avoidedNodes": .strings(avoided),
    ]
  }
}
