// SPDX-License-Identifier: Apache-2.0

package import Components
package import Resources
package import Spec
package import Values

/// One step of a run.
///
/// Each step is idempotent: it does nothing if its work is done.
package struct Step: Sendable, Equatable {
  package enum Action: Sendable, Equatable {
    /// Announces the stage, or else a removal, with the number of changes on hosts.
    case begin(changes: Int)
    /// Writes to the state directory.
    case record(Milestone)
    /// Writes an ID and the host's name onto each machine.
    case identify
    /// Fills the hosts' caches. A host installs a binary only together with the unit that starts
    /// it.
    case sendBinaries([String: [ResourceID]])
    /// Starts background downloads on the hosts. The next `sendBinaries` waits for them.
    case download([String: [ResourceID]])
    /// Prefetches the next upgrade's binaries. The plan ends when the downloads have finished or
    /// failed.
    case downloadAhead([String: [Binary]])
    /// Saves an etcd snapshot; without a release, it precedes the takeover of an adopted cluster.
    case saveEtcd(before: KubernetesVersion?)
    case etcd(EtcdStep)
    case cordon
    /// Fails unless the pods are evicted.
    case drain(Drain)
    /// A no-op in place of a drain.
    case podsStay(Drain.Blocker)
    /// Records which nodes and pods are ready, for the conditions `readyAgain` and `podsReady`.
    case noteHealth
    /// Counts the ready pods of the workloads on these nodes, for `podsReady` or `podsMoved`.
    ///
    /// Unless it is a repair, it first waits for the pods that an earlier run has stopped
    /// elsewhere.
    case noteReplicas(isRepair: Bool)
    /// Records the hosts' health in the state directory, for the condition `noWorse`.
    case noteBaseline(Baseline.Change)
    /// Stops the services of nodes and discards their state. The next `change` starts them.
    case discardState
    case change([HostPlan])
    case wait(Condition)
    /// Uncordons the nodes that Kubewright has cordoned, unless they still have a baseline.
    case uncordon
    /// Gives the workers' nodes their labels, taints and pod subnets.
    case patchNodes
    case objects(ObjectStep)
    /// Does nothing itself: the next plan finishes the stage, and runs these waits and drains.
    case postpone(waits: [Step], drains: [Step])
    /// Gives add-ons their current certificates, and changes no other object.
    case renewSecrets
    /// Deletes the Nodes that a restore has brought back, and that have no kubelet.
    case deleteLostNodes
    indirect case restore(RestoreStep)
    /// Removes the working files of a restore; the previous data stays.
    case endRestore
    /// Removes the etcd member of a host that is about to be reset, by calling a member on one of
    /// the `asking` hosts.
    case leaveEtcd(peerURL: String, asking: [String])
    /// Gives leaving hosts the addresses and routes of all nodes.
    case shareNodes
    case reset
    /// With `machine`, the node is kept if its provider ID belongs to another machine.
    case deleteNode(String, machine: String?)
    /// Waits for the workloads of `upgrade.between`.
    case awaitWorkloads([WorkloadName])
    /// Repeats the command of `upgrade.between` until it succeeds.
    case awaitCommand(String)
    case updatePackages
    /// Completes when the hosts report a new boot ID.
    case reboot(isIfNeeded: Bool)
    /// Records the hosts that are still pending in the state directory.
    case recordReboots(RebootRequest, pending: [String])
  }

  /// The condition that a step waits for.
  ///
  /// The raw value follows "wait until". JSON output has the name of the case, so keep that name.
  package enum Condition: String, Sendable, CaseIterable {
    case etcdHealthy = "etcd is healthy"
    case apiReady = "the API server is ready"
    /// An API server that does not reload its certificate is restarted.
    case newCertificate = "it serves its current certificate"
    case controllersRun = "a controller manager is the leader"
    case endpointWorks = "nodes reach the API at the endpoint"
    case nodesFollow = "all nodes are connected"
    case registered = "the node is registered"
    case ready = "the node is Ready"
    case readyAgain = "the node is Ready again"
    case recovered = "the node is Ready after the last run"
    case nodeReturned = "the node is back"
    case proxySynced = "kube-proxy has synced"
    case servicesWork = "services work without kube-proxy"
    case podStarts = "a pod starts there"
    case credentialsAccepted = "EKS accepts the credentials"
    case noWorse = "it passes its health check"
    case podsReady = "the pods are ready again"
    case podsMoved = "the moved pods are ready"
    case rolledOut = "all workloads are rolled out"
  }

  package enum Milestone: String, Sendable {
    /// The user has confirmed, so the credentials and the observed state are saved.
    case agreed
    /// Like `agreed`, when everything already matches the spec.
    case unchanged
    /// These workers are about to change.
    case changing
    /// The rebuild of these workers is complete.
    case rebuilt
    /// kube-proxy is about to be removed from these workers.
    case losingProxy
    /// The services on these workers need no further check.
    case servicesChecked
    case applied
    /// A restored cluster runs, and hosts still have the services of their previous roles.
    case restored
    /// A renewal has ended; the records of an interrupted `up` are kept.
    case renewed
    /// The machines that join open groups are now nodes, and the other hosts have the new node
    /// list.
    case admitted
    case leaving
    case left
  }

  package var action: Action
  /// Empty for a cluster-wide step.
  package var hosts: [String] = []
  /// nil before and after the stages.
  package var stage: Stage?
}

extension Step: Encodable {
  /// The name in JSON and the human-readable text; bookkeeping steps have no text.
  var description: (name: String, words: String?) {
    switch action {
    case .begin: ("begin", nil)
    case .record, .recordReboots: ("record", nil)
    case .identify: ("identify", nil)
    case .noteHealth: ("noteHealth", nil)
    case .noteReplicas: ("noteReplicas", nil)
    case .noteBaseline: ("noteBaseline", nil)
    case .sendBinaries: ("sendBinaries", "send the binaries")
    case .download: ("download", "begin to download the binaries")
    case .downloadAhead: ("downloadAhead", "begin to download the binaries of the next upgrade")
    case .saveEtcd: ("saveEtcd", "save an etcd snapshot")
    case .etcd(let step): ("etcd", step.action == .record ? nil : step.summary)
    case .leaveEtcd: ("leaveEtcd", "remove the member from etcd")
    case .cordon: ("cordon", "cordon")
    case .drain: ("drain", "drain")
    case .podsStay(let blocker): ("podsStay", "pods stay, because \(blocker.rawValue)")
    case .discardState:
      ("discardState", "discard the state of the runtime, kubelet and pod network")
    case .change: ("change", "change")
    case .wait(let condition): ("wait", "wait until \(condition.rawValue)")
    case .uncordon: ("uncordon", "uncordon")
    case .patchNodes: ("patchNodes", "patch the nodes")
    case .objects(let step): step.description
    case .postpone: ("postpone", "leave the rest to the next plan")
    case .renewSecrets: ("renewSecrets", "give add-ons their certificates")
    case .deleteLostNodes: ("deleteLostNodes", "delete the nodes that are lost")
    case .restore(let step): ("restore", step.words)
    case .endRestore: ("endRestore", "end the restore")
    case .shareNodes: ("shareNodes", "update the list of nodes")
    case .reset: ("reset", "reset")
    case .deleteNode: ("deleteNode", "delete the node")
    case .awaitWorkloads(let names):
      ("awaitWorkloads", "wait for " + names.map(\.description).joined(separator: " and "))
    case .awaitCommand(let command): ("awaitCommand", "wait until `\(command)` succeeds")
    case .updatePackages: ("updatePackages", "update the packages")
    case .reboot(let isIfNeeded): ("reboot", isIfNeeded ? "reboot if needed" : "reboot")
    }
  }

  private enum CodingKeys: CodingKey {
    case step, stage, hosts, summary, condition, milestone, chart, objects
  }

  /// The changes themselves are in the plan's `stages`.
  package func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(description.name, forKey: .step)
    try container.encodeIfPresent(stage, forKey: .stage)
    try container.encode(hosts, forKey: .hosts)
    try container.encodeIfPresent(description.words, forKey: .summary)
    if case .wait(let condition) = action {
      try container.encode("\(condition)", forKey: .condition)
    }
    if case .objects(let step) = action {
      try container.encodeIfPresent(step.chart, forKey: .chart)
      try container.encode(step.changes.map(\.name), forKey: .objects)
    }
    if case .record(let mark) = action { try container.encode(mark.rawValue, forKey: .milestone) }
  }
}

/// Builds a list of steps with `if` and `for`.
@resultBuilder enum StepList {
  static func buildExpression(_ action: Step.Action) -> [Step] { [Step(action: action)] }
  static func buildExpression(_ steps: [Step]) -> [Step] { steps }
  static func buildExpression(_ steps: [EtcdStep]?) -> [Step] {
    (steps ?? []).map { Step(action: .etcd($0), hosts: $0.hosts) }
  }
  static func buildBlock(_ parts: [Step]...) -> [Step] { parts.flatMap(\.self) }
  static func buildArray(_ parts: [[Step]]) -> [Step] { parts.flatMap(\.self) }
  static func buildOptional(_ steps: [Step]?) -> [Step] { steps ?? [] }
}

/// Returns a step for these hosts; none if there are none.
func on(_ hosts: [String], _ action: Step.Action) -> [Step] {
  hosts.isEmpty ? [] : [Step(action: action, hosts: hosts)]
}
