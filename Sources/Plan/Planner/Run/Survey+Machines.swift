// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Resources
import Spec
import Values

/// Which machine each host is.
extension Survey {
  /// Whether machines get identities.
  ///
  /// EC2 and Systems Manager have IDs of their own, and their nodes do not have the spec's names.
  var hasIdentities: Bool {
    cluster.controlPlane.eks.map { $0.hybrid?.usesSystemsManager == false } ?? true
  }

  /// Returns the identity that a host has after this run; nil if the run leaves the host out.
  package func identity(of host: String) -> MachineIdentity? {
    hasIdentities ? facts[host]?.identity(as: host) : nil
  }

  /// The step for the hosts that lack their identities; it comes before their first change.
  var identification: [Step] {
    let hosts: [String] = cluster.hosts.map(\.name).filter {
      hasIdentities && facts[$0]?.identity != identity(of: $0)
    }
    return on(hosts, .identify)
  }

  /// Returns what scripts expect of a host: the machine that this survey has found.
  package func hostGuard(for host: String) -> HostGuard {
    let departure: Departure? = departures.first { $0.host.name == host }
    let spec: HostSpec? = departure?.host ?? cluster.hosts.first { $0.name == host }
    let found: HostFacts? = facts[host] ?? departure?.facts
    var machine: HostGuard.Machine = hasIdentities ? .named(host) : .any
    if let found, hasIdentities {
      let id: String = found.identity(as: host).id
      machine = found.identity == nil ? .new(id: id) : .known(id: id)
    }
    return HostGuard(
      cluster: cluster.name,
      // A reset without the keys is for the cluster that the probe has found.
      owner: authority ?? found?.owner,
      machine: machine,
      isOnFlash: spec?.losesDisk(by: found) == true
    )
  }

  /// The nodes outside the spec that no kubelet serves, and whose addresses other machines have now.
  package var displacedNodes: [String] {
    (running?.unknownNodes(cluster) ?? []).filter { node in
      guard !node.isReady, let host = node.successor(in: cluster), let found = facts[host.name]
      else { return false }
      return found.identity?.host != node.name
    }.map(\.name)
  }
}

extension RunningCluster.Node {
  /// Returns the host of the spec that has this node's address.
  func successor(in cluster: ClusterSpec) -> HostSpec? {
    cluster.hosts.first { $0.nodeIP == address?.first }
  }
}
