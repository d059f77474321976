// SPDX-License-Identifier: Apache-2.0

package import PKI
package import Spec
import Values

/// The input for add-ons: the spec, the cluster's certificates, and facts about its hosts.
package struct AddonContext: Sendable {
  package var cluster: ClusterSpec
  package var pki: PKIBundle
  /// Whether each node has a name server for names outside the cluster, if known.
  package var hasNameServer: [String: Bool]
  /// Nodes that lose their files at every boot.
  package var nodesWithoutDisk: Set<String>
  /// An image with busybox that every node has or can pull.
  package var shellImage: String
  /// Workers that are not nodes yet and that this run skips.
  package var absent: Set<String>

  package init(
    cluster: ClusterSpec,
    pki: PKIBundle,
    hasNameServer: [String: Bool] = [:],
    nodesWithoutDisk: Set<String>,
    shellImage: String,
    absent: Set<String> = []
  ) {
    self.cluster = cluster
    self.pki = pki
    self.hasNameServer = hasNameServer
    self.nodesWithoutDisk = nodesWithoutDisk
    self.shellImage = shellImage
    self.absent = absent
  }

  var minor: Minor { cluster.kubernetes.version.minor }
}
