// SPDX-License-Identifier: Apache-2.0

package import Components
package import Values

extension ObservedState {
  /// The details of an Amazon EKS cluster, from AWS, the spec or the record.
  package struct EKSCluster: Sendable {
    package var membership: EKSMembership
    /// Why EC2 did not describe some instances.
    package var undescribed: String?

    package init(membership: EKSMembership, undescribed: String? = nil) {
      self.membership = membership
      self.undescribed = undescribed
    }
  }

  /// The state of the spec's own control plane.
  package struct Servers: Sendable {
    /// nil if no host belongs to the cluster yet.
    package var running: RunningCluster?
    /// Whether a CA had expired before it was replaced, so that all services may need a restart.
    package var hasExpiredCA: Bool
    /// Whether nodes use an endpoint that does not reach the API.
    package var isEndpointBroken: Bool = false
    /// Whether somebody has deleted a role or a binding that a Kubernetes component needs.
    package var lacksBuiltInRoles: Bool = false

    package init(running: RunningCluster?, hasExpiredCA: Bool = false) {
      self.running = running
      self.hasExpiredCA = hasExpiredCA
    }
  }

  /// The pod subnets of the nodes.
  package struct Subnets: Sendable {
    package var pods: [String: PerFamily<CIDR>]
    /// The nodes that are not hosts of the spec.
    package var otherNodes: [OtherNode]

    package init(pods: [String: PerFamily<CIDR>], otherNodes: [OtherNode]) {
      self.pods = pods
      self.otherNodes = otherNodes
    }
  }

  /// How the objects in the API differ from the spec.
  package struct Comparison: Sendable {
    package var changes: [Stage: [ObjectChange]]
    /// Why the cluster cannot accept some objects now.
    package var skipped: [Failure]
    /// Whether the spec's own objects contain the pod network.
    package var bringsNetwork: Bool
    /// Whether some objects can be compared only after a repair of the API.
    package var isPartial: Bool
    package var scope: PlanScope

    package init(
      changes: [Stage: [ObjectChange]],
      skipped: [Failure] = [],
      bringsNetwork: Bool = false,
      isPartial: Bool = false,
      scope: PlanScope = .everything
    ) {
      self.changes = changes
      self.skipped = skipped
      self.bringsNetwork = bringsNetwork
      self.isPartial = isPartial
      self.scope = scope
    }
  }

  /// The hosts and nodes that leave the cluster.
  package struct Leaving: Sendable {
    package var departures: [HostRemoval]
    /// The nodes of previous hosts whose machines are gone.
    package var lostNodes: [String]
    /// The hosts that have left the spec, and that no step can take out of the cluster.
    package var remaining: [Failure] = []
    /// Whether there may be more leaving hosts or nodes, because the API does not answer.
    package var isPartial: Bool = false

    package init(departures: [HostRemoval] = [], lostNodes: [String] = []) {
      self.departures = departures
      self.lostNodes = lostNodes
    }
  }

  /// The expected effects of drains; each list is nil if the API did not return it.
  package struct Moves: Sendable {
    package var nodes: [RunningCluster.Node]?
    /// Why no node can be drained in this run.
    package var blocker: Drain.Blocker?
    /// The volumes that are available only on the nodes being removed.
    package var strandedVolumes: [Loss]?
    /// How many pods a drain would move, by node name.
    package var pods: [String: Int]?

    package init() {}
  }

  package var eks: EKSMembership? { eksCluster?.membership }
  /// The state of the running cluster.
  ///
  /// It is nil both for a new cluster and before the API servers are queried; check `servers` to
  /// tell the two apart.
  package var running: RunningCluster? { servers?.running }
  package var hasExpiredCA: Bool { servers?.hasExpiredCA == true }
  package var isEndpointBroken: Bool { servers?.isEndpointBroken == true }
  package var podSubnets: [String: PerFamily<CIDR>] { subnets?.pods ?? [:] }
  package var objects: [Stage: [ObjectChange]] { comparison?.changes ?? [:] }
  package var skippedObjects: [Failure] { comparison?.skipped ?? [] }
  package var bringsNetwork: Bool { comparison?.bringsNetwork == true }
  package var departures: [HostRemoval] { leaving?.departures ?? [] }
  package var lostNodes: [String] { leaving?.lostNodes ?? [] }
  package var nodes: [RunningCluster.Node]? { moves?.nodes }
  package var drainBlocker: Drain.Blocker? { moves?.blocker }
}
