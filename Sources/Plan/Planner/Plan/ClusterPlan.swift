// SPDX-License-Identifier: Apache-2.0

package import Components
import Resources
import Spec
package import Values

/// Everything that `up` will change, in order.
///
/// Users confirm exactly the plan that is applied.
package struct ClusterPlan: Sendable, Equatable, Encodable {
  /// The work that follows a plan in the same run.
  package enum Next: String, Sendable, Encodable {
    case done
    /// The first of the `later` upgrades.
    case upgrade
    /// The remaining hosts drop their references to hosts that have left or lost a role.
    case afterDepartures
    /// Parts of the cluster do not answer yet, and are compared with the spec afterwards.
    case afterRepair
    /// Charts and Jobs are compared with the cluster as this plan leaves it.
    case charts
    /// Like `charts`, after the run has created the cluster, which chart templates can now query.
    case afterCreation
  }

  package var cluster: String
  package var version: String
  /// The release that the cluster has before an upgrade.
  package var former: KubernetesVersion?
  /// Whether no host belongs to the cluster yet.
  package var isFirst = false
  /// A short, human-readable summary of the plan's effect on the cluster.
  package var meaning: [String] = []
  /// The new hosts that join a running cluster as workers.
  package var newWorkers: [String] = []
  /// Keys and certificates that will be created or renewed on the operator's machine, one line
  /// each.
  package var credentials: [String]
  /// Hosts that stay as they are because they do not work, with the reason.
  package var skipped: [String] = []
  /// The names of the skipped hosts.
  package var skippedHosts: [String] = []
  /// The hosts that can join etcd only after this plan has repaired it.
  package var postponedMembers: [String] = []
  /// Objects that the cluster cannot accept now, with the reason.
  package var skippedObjects: [String] = []
  /// Differences from the spec and regressions from earlier runs that no step fixes.
  package var leftovers: [String] = []
  /// The warnings that users should read before they confirm.
  package var warnings: [String] = []
  /// The warning that a newer spec than this one was already applied.
  package var rollback: String?
  /// The fingerprint of each SSH host key that this run trusts for the first time, by host name.
  package var newHostKeys: [String: String] = [:]
  /// Whether the operator's own certificate is among the credentials.
  package var renewsAdmin = false
  /// The control planes that are being removed, and that kubeconfigs may point to.
  package var endingServers: [String] = []
  /// The differences from the spec, by stage.
  package var stages: [PlannedStage]
  /// The steps that resolve the differences; the run does nothing else.
  package var steps: [Step] = []
  package var next = Next.done
  /// The upgrades that follow in the same run.
  package var later: [LaterUpgrade] = []
  /// Hosts that were removed from the spec; they leave the cluster once everything else works.
  package var leaving: [LeavingHost] = []
  /// The irreversible losses, including those of later upgrades.
  package var losses: [Loss] = []
  /// The results of validating the data, if this is a restore plan.
  package var restored: [String]?

  /// The number of changes on hosts and in the API.
  ///
  /// Credentials do not count.
  package var changeCount: Int {
    stages.reduce(0) { $0 + $1.changeCount }
  }

  /// Says why another plan follows this one; nil if none does.
  package var announcement: String? {
    switch next {
    case .done: nil
    case .upgrade: "now the upgrade to \(later.first?.kubernetes.description ?? version)"
    case .afterDepartures:
      "planning again, to remove the routes and firewall rules of previous hosts and roles"
    case .charts, .afterCreation: "planning again, to render the charts against the updated cluster"
    case .afterRepair: "the cluster works again, so all of it can be compared with the spec"
    }
  }

  /// The changes of these hosts alone.
  package func part(of hosts: [String]) -> Self {
    func isPart(_ plan: HostPlan) -> Bool { hosts.contains(plan.host) }
    var part = self
    part.credentials = []
    part.stages = stages.compactMap { stage in
      let batches = stage.batches.map { $0.filter(isPart) }.filter { !$0.isEmpty }
      return batches.isEmpty ? nil : PlannedStage(stage: stage.stage, batches: batches)
    }
    part.later = later.map { upgrade in
      var upgrade = upgrade
      upgrade.hosts = upgrade.hosts.filter(isPart)
      upgrade.objects = []
      upgrade.drained = upgrade.drained.filter(hosts.contains)
      upgrade.staying = upgrade.staying.filter { hosts.contains($0.key) }
      return upgrade
    }
    part.steps = steps.map {
      Step(action: $0.action, hosts: $0.hosts.filter(hosts.contains), stage: $0.stage)
    }
    .filter { !$0.hosts.isEmpty }
    part.leaving = leaving.filter { hosts.contains($0.host) }
    return part
  }

  package var leftOut: [String] { skipped + skippedObjects }

  /// Whether the plan skips something, or has found that nodes do not reach the API.
  package var meetsDamage: Bool {
    !leftOut.isEmpty || steps.contains { $0.action == .wait(.endpointWorks) }
  }

  package var isEmpty: Bool { changeCount == 0 && credentials.isEmpty && leaving.isEmpty }
}

/// A host that leaves the cluster.
package struct LeavingHost: Sendable, Equatable, Encodable {
  package var host: String
  /// The removals, one line each.
  package var removals: [String]
}

/// A stage of the plan.
///
/// Its batches follow one another, with a health check after each. The hosts of a batch change at
/// the same time.
package struct PlannedStage: Sendable, Equatable, Encodable {
  package var stage: Stage
  package var batches: [[HostPlan]] = []
  package var objects: [ObjectChange] = []

  package var hosts: [HostPlan] { batches.flatMap { $0 } }

  package var changeCount: Int {
    hosts.reduce(0) { $0 + $1.changes.count } + objects.count
  }
}

/// An upgrade that follows the planned one, when all nodes work.
package struct LaterUpgrade: Sendable, Equatable, Encodable {
  package var kubernetes: KubernetesVersion
  package var etcd: KubernetesVersion
  /// The expected changes on each host; the exact plan is made when this upgrade begins.
  package var hosts: [HostPlan]
  /// How add-ons and manifests change, if this is the last upgrade.
  package var objects: [ObjectChange] = []
  /// The hosts that are drained before they change.
  package var drained: [String] = []
  /// The reason why each undrained host is not drained, by host name.
  package var staying: [String: Drain.Blocker] = [:]
}

extension LaterUpgrade {
  /// The upgrade to the observed state's release, with the changes of its hosts.
  package init(_ observedState: ObservedState) {
    self.init(
      kubernetes: observedState.cluster.kubernetes.version,
      etcd: Etcd.version(for: observedState.cluster),
      hosts: observedState.hosts.filter { !$0.changes.isEmpty }.map {
        HostPlan(host: $0.host, changes: $0.changes)
      }
    )
  }
}
