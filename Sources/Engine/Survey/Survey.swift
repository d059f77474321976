// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Planner
package import Resources
package import Spec

/// The current and the desired state of hosts and cluster, and the plan that follows from them.
package struct Survey: Sendable {
  package var cluster: ClusterSpec
  package var facts: [String: HostFacts]
  package var manifests: [String: [ManifestEntry]]
  package var controlPlane: any ControlPlane
  package var hosts: [HostState]
  package var objects: ObjectPlanner
  package var plan: ClusterPlan
  /// Workers that this run leaves out, because they do not work.
  package var skipped: Set<String> = []
  /// Those of `skipped` that are known to have no node.
  package var absent: Set<String> = []
  /// Whether the cluster does not answer, so that a later survey may find more.
  package var isPartial = false
  /// The hosts that have left the spec, and leave the cluster after the plan; nil if there are none.
  package var departures: Departures?

  /// The workers that this run changes and waits for.
  package var workers: [String] {
    cluster.hosts(with: .worker).map(\.name).filter { !skipped.contains($0) }
  }

  /// Whether firewalls stay open during this run for a host that stops being a server.
  package var leavesPortsOpen: Bool {
    facts.values.contains(where: \.hasFirewall)
      && cluster.hosts.contains { $0.servedRoles(by: facts[$0.name]) != $0.roles }
  }

  package func host(_ name: String) -> HostState? {
    hosts.first { $0.host == name }
  }
}
