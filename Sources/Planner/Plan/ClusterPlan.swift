// SPDX-License-Identifier: Apache-2.0

package import Components
package import Resources
package import Values

/// Everything that `up` will change, in order.
///
/// Users confirm exactly the plan that is applied.
package struct ClusterPlan: Sendable, Equatable, Encodable {
  package var cluster: String
  package var version: String
  /// The release that the cluster has before an upgrade.
  package var former: KubernetesVersion?
  /// Whether no host belongs to the cluster yet.
  package var isFirst = false
  /// Keys and certificates that will be created or renewed on the operator's machine, one line
  /// each.
  package var credentials: [String]
  /// Workers that stay as they are because they do not work, with the reason.
  package var skipped: [String] = []
  /// What users should know before they agree.
  package var warnings: [String] = []
  package var stages: [PlannedStage]
  /// The upgrades that follow in the same run.
  package var later: [LaterUpgrade] = []
  /// Hosts that have left the spec, which leave the cluster when everything else works.
  package var leaving: [LeavingHost] = []

  package init(
    cluster: String,
    version: String,
    credentials: [String],
    stages: [PlannedStage]
  ) {
    self.cluster = cluster
    self.version = version
    self.credentials = credentials
    self.stages = stages
  }

  /// The number of changes on hosts and in the API.
  ///
  /// Credentials do not count.
  package var changeCount: Int {
    stages.reduce(0) { $0 + $1.changeCount }
  }

  /// The add-ons and objects of manifests that this run changes or deletes, after all upgrades.
  package var replacedObjects: Set<String> {
    let objects =
      stages.filter { $0.stage == .addons }.flatMap(\.objects) + later.flatMap(\.objects)
    return Set(objects.filter { $0.action != .create }.map { "\($0.action.symbol) \($0.name)" })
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
      return upgrade
    }
    part.leaving = leaving.filter { hosts.contains($0.host) }
    return part
  }

  package var isEmpty: Bool { changeCount == 0 && credentials.isEmpty && leaving.isEmpty }
}

/// A host that leaves the cluster.
package struct LeavingHost: Sendable, Equatable, Encodable {
  package var host: String
  /// What is removed, one line each.
  package var removals: [String]

  package init(host: String, removals: [String]) {
    self.host = host
    self.removals = removals
  }
}

/// A stage of the plan.
///
/// Its batches follow one another, with a health check after each. The hosts of a batch change at
/// the same time.
package struct PlannedStage: Sendable, Equatable, Encodable {
  package var stage: Stage
  package var batches: [[HostPlan]]
  package var objects: [ObjectChange]

  package init(stage: Stage, batches: [[HostPlan]] = [], objects: [ObjectChange] = []) {
    self.stage = stage
    self.batches = batches
    self.objects = objects
  }

  package var hosts: [HostPlan] { batches.flatMap { $0 } }

  package var changeCount: Int {
    hosts.reduce(0) { $0 + $1.changes.count } + objects.count
  }
}

package struct HostPlan: Sendable, Equatable, Encodable {
  package var host: String
  /// The number of pods that move to other nodes before the host changes.
  package var leavingPods = 0
  package var changes: [Change]

  package init(host: String, changes: [Change]) {
    self.host = host
    self.changes = changes
  }

  /// Whether services that run now stop for a moment or for good.
  package var restartsServices: Bool {
    changes.contains { $0.id.kind == Unit.kind && [.restart, .remove].contains($0.action) }
  }

  /// Whether a kubelet that keeps running gets other AWS credentials.
  ///
  /// It uses them only when its present token expires, up to 15 minutes later.
  package var renewsCredentials: Bool {
    changes.contains { HybridNode.isCredential($0.id) }
      && !changes.contains { $0.id == Planner.kubeletUnit }
  }

  /// Whether the host loses its API server.
  package var removesAPIServer: Bool {
    let unit = ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")
    return changes.contains { $0.id == unit && $0.action == .remove }
  }

  /// Whether the host stops being a node.
  package var removesKubelet: Bool {
    changes.contains { $0.id == Planner.kubeletUnit && $0.action == .remove }
  }
}

/// An upgrade that follows the planned one, when all nodes work.
package struct LaterUpgrade: Sendable, Equatable, Encodable {
  package var kubernetes: KubernetesVersion
  package var etcd: KubernetesVersion
  /// What is different on each host then; the exact plan follows when its turn comes.
  package var hosts: [HostPlan]
  /// How add-ons and manifests change, if this is the last upgrade.
  package var objects: [ObjectChange]

  package init(
    kubernetes: KubernetesVersion,
    etcd: KubernetesVersion,
    hosts: [HostPlan],
    objects: [ObjectChange] = []
  ) {
    self.kubernetes = kubernetes
    self.etcd = etcd
    self.hosts = hosts
    self.objects = objects
  }
}

package struct ObjectChange: Sendable, Equatable, Encodable {
  package var action: Change.Action
  /// `clusterrolebinding/kubewright:apiserver-to-kubelet`, `node/worker-1`.
  package var name: String
  package var summary: String
  /// The difference as text, without secrets.
  package var diff: String?
  package var reason: String
  /// The host whose node this is, if the cluster answers and does not have it.
  package var unregisteredHost: String?

  package init(
    action: Change.Action,
    name: String,
    summary: String,
    diff: String? = nil,
    reason: String
  ) {
    self.action = action
    self.name = name
    self.summary = summary
    self.diff = diff
    self.reason = reason
  }
}
