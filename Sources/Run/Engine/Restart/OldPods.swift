// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// Finds the running pods that a restart of all workloads has not replaced.
struct OldPods {
  private enum PodOutcome {
    /// The pod's controller or operator recreates it if it is deleted.
    case replaceable
    /// It cannot restart safely, because a pod of its workload has no usable node.
    case stranded
    /// Like `stranded`, and the pod may depend on the API, which it can still reach.
    case endangered
    case unowned
  }

  let clients: ClusterClients
  let purpose: WorkloadRestart.Purpose
  let absentNodes: Set<String>
  let tolerated: Set<String>
  /// Whether old pods have already lost API access, or the run accepts that they will.
  let isRepair: Bool
  let events: EventSink
  /// The workloads that lacked pods before the restart: `NAMESPACE/NAME`.
  var broken: Set<String> = []

  /// Returns the UIDs of the controllers that cannot restart their pods safely.
  ///
  /// These are StatefulSets with a pod that is unschedulable or on an absent node, and any
  /// controller with a pod that needs its cordoned node. They may have no replica to spare, and a
  /// StatefulSet does not start the pods that come after a missing one.
  func strandedSets() async throws -> Set<String> {
    let owners: [String?] = try await clients.withAnyAPI { api in
      try await api.skim("/api/v1/pods") { object -> String? in
        let pod: NodePod = NodePod(PodView(object))
        let isAbsent: Bool = absentNodes.contains(pod.node) || pod.isUnschedulable
        return isAbsent && pod.controller?.kind == "StatefulSet" ? pod.controller?.uid : nil
      }
    }
    let pinned: [String?] = try await clients.podsNeedingCordonedNodes().map(\.controller?.uid)
    return Set((owners + pinned).compactMap(\.self))
  }

  /// Checks that no pod from before the restart `mark` is still running.
  ///
  /// Pods that nothing would replace only cause a warning.
  /// - Throws: `Failure` (`step`) if other old pods remain.
  func requireNone(before mark: String, stranded: Set<String>) async throws {
    let old: [(title: String, outcome: PodOutcome)] = try await clients.withAnyAPI { api in
      try await api.skim("/api/v1/pods") { json in
        let pod = PodView(json)
        return outcome(of: pod, mark, stranded).map { (title: NodePod(pod).title, outcome: $0) }
      }.compactMap(\.self)
    }
    let advice: [(PodOutcome, String)] = [
      (.unowned, "restart them yourself"),
      (.stranded, "restart their StatefulSets when all of their pods have a working node"),
    ]
    for (outcome, what) in advice {
      let titles: [String] = old.filter { $0.outcome == outcome }.map(\.title)
      guard !titles.isEmpty else { continue }
      await events(
        .note(
          "warning: nothing restarts these \(titles.count) pods; if they use the API, \(what), "
            + "because they do not \(purpose.rawValue) yet: "
            + WorkloadRestart.list(titles, by: ", ")
        )
      )
    }
    let endangered: [String] = old.filter { $0.outcome == .endangered }.map(\.title)
    guard endangered.isEmpty else {
      throw Failure(
        .step,
        "these pods do not \(purpose.rawValue) yet, and would lose API access with the next step: "
          + WorkloadRestart.list(endangered, by: ", "),
        why:
          "their workloads cannot restart while a pod has no working node, or needs a cordoned one",
        remedy:
          "do not delete them: they may not come back. Repair, replace or uncordon that node, then run "
          + "the same command again; until then, the previous credentials still work\n  "
          + "for a workload that does not use the API, add --tolerate NAMESPACE/NAME"
      )
    }
    let replaced: [String] = old.filter { $0.outcome == .replaceable }.map(\.title)
    guard !replaced.isEmpty else { return }
    throw Failure(
      .step,
      """
      \(replaced.count) pods do not \(purpose.rawValue) yet, and would lose API access with the \
      next step
      """,
      why: WorkloadRestart.list(replaced, by: "\n"),
      remedy: "restart them one at a time, through their operator or with `kubectl delete pod`; "
        + "then run the same command again: it continues, and restarts nothing twice\n  "
        + "for a pod that does not use the API, add --tolerate NAMESPACE/POD, or name its workload"
    )
  }

  /// Returns nil for a pod that is new or not running.
  private func outcome(of object: PodView, _ mark: String, _ stranded: Set<String>) -> PodOutcome? {
    let pod: NodePod = NodePod(object)
    guard pod.isRunning, !pod.isLeaving, !absentNodes.contains(pod.node), pod.created < mark,
      object.annotation(RestartedWorkload.annotation) != mark
    else { return nil }
    let isTolerated: Bool = !tolerated.isDisjoint(with: [pod.workload, pod.title])
    if stranded.contains(pod.controller?.uid ?? "") {
      return isRepair || isTolerated || !pod.mountsToken ? .stranded : .endangered
    }
    // The rollout of a broken workload keeps its previous pods, which serve no traffic.
    if isTolerated || broken.contains(pod.workload) && !pod.works(at: .now()) { return .unowned }
    switch pod.controller?.kind {
    case "ReplicaSet", "DaemonSet", "StatefulSet": return .replaceable
    case nil, "Node", "Job": return .unowned
    default: return pod.mountsToken ? .replaceable : .unowned
    }
  }
}
