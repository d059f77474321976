// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Findings
import Manifests
import Spec
import Values

/// Reads the pods that fail because of a problem in the cluster.
///
/// It never lists all pods: events and workload statuses determine which pods to read.
struct PodReader: Sendable {
  /// By node name, the newest first.
  struct Warnings: Sendable {
    var nodes: [(node: String, text: String)] = []
    var pods: [(node: String, pod: StuckPod)] = []
  }

  let api: KubernetesAPI
  let cluster: ClusterSpec
  let limit: Duration

  /// How many pods are read for each kind of warning.
  private static let podLimit: Int = 20

  private var presetNamespaces: Set<String> {
    Set(
      cluster.presets.flatMap { preset -> [String] in
        [preset.namespace] + (preset.agent?.split(separator: "/").prefix(1).map(String.init) ?? [])
      }
    )
  }

  /// Reads the Warning events of kubelets.
  ///
  /// It makes a single list, because the API server scans all events for each.
  func warnings() async throws -> Warnings {
    let ofApplications: [String] = ["BackOff", "Unhealthy", "FailedScheduling", "FailedCreate"]
    let fields: String = (["type=Warning"] + ofApplications.map { "reason!=\($0)" }).joined(
      separator: ","
    )
    let path: String = "/api/v1/events?fieldSelector=\(fields.percentEncoded)"
    let list: [EventView] = try await api.list(path, limit: 2000, EventView.init)
    func ago(_ seconds: Int64) -> String {
      Timestamp.now().advanced(bySeconds: -seconds).description
    }
    let recent: String = ago(120)
    let settled: String = ago(20)
    let events: [EventView] = list.sorted { $0.lastSeen > $1.lastSeen }
    var found: Warnings = Warnings()
    for event in events where event.subject.kind == "Node" {
      // Each kubelet start emits some one-time warnings.
      guard event.lastSeen > recent, event.count > 1 || event.reason == "SystemOOM" else {
        continue
      }
      let text: String = "\(event.reason): \(event.message)"
      found.nodes.append((event.subject.name, cluster.redacting(text)))
    }
    // Select lasting problems by age, not by count: each failed sandbox creation has a different
    // message, and so a separate event.
    let lasting: [EventView] = events.filter { $0.subject.kind == "Pod" && $0.firstSeen < settled }
    let kinds: [Bool: [EventView]] = Dictionary(grouping: lasting) {
      StuckPod.sandboxReasons.contains($0.reason)
    }
    let chosen: [EventView] = [true, false].flatMap { isSandbox -> [EventView] in
      // A pod's longest message has the cause; others only name its state.
      let all: [EventView] = kinds[isSandbox] ?? []
      let byPod: [String: [EventView]] = Dictionary(grouping: all, by: \.subject.uid)
      return all.map(\.subject.uid).distinct.prefix(Self.podLimit).compactMap { pod in
        byPod[pod]?.prefix(isSandbox ? 1 : 3).max { $0.message.count < $1.message.count }
      }
    }
    found.pods = try await chosen.concurrentMap(limit: Self.podLimit) { try await stuckPod(of: $0) }
      .compactMap(\.self)
    return found
  }

  /// Returns nil if the pod has progressed past the event.
  private func stuckPod(of event: EventView) async throws -> (node: String, pod: StuckPod)? {
    let target: ObjectReference = event.subject
    let reason: String = event.reason
    let path: String = Self.path(of: target.name, in: target.namespace)
    guard !target.name.isEmpty, !target.namespace.isEmpty,
      let pod = try await api.get(path).map(PodView.init),
      pod.uid == target.uid, pod.runtimeClass == nil, !pod.isTerminating,
      let problem = PodProblem(pod), let node = problem.node
    else { return nil }
    let isStuck: Bool =
      StuckPod.sandboxReasons.contains(reason)
      ? problem.kind == .creating && pod.address == nil : pod.phase == .pending
    let message: String = cluster.redacting(event.message)
    return isStuck ? (node, StuckPod(pod, reason: reason, message: message)) : nil
  }

  /// Returns the unready pods on `nodes` that belong to DaemonSets that nodes depend on.
  func systemPods(on nodes: Set<String>) async throws -> [(node: String, pod: SystemPod)] {
    let namespaces: Set<String> = presetNamespaces.union(["kube-system"])
    let all: [WorkloadView] = try await api.list("/apis/apps/v1/daemonsets", WorkloadView.init)
    let sets: [WorkloadView] = all.filter { set in
      let isCritical: Bool = set.template.priorityClass == "system-node-critical"
      return set.count("numberUnavailable") > 0
        && (namespaces.contains(set.namespace) || isCritical)
    }
    return try await sets.concurrentMap(limit: 8) { set -> [(node: String, pod: SystemPod)] in
      let title: String = set.qualifiedName
      var found: [(node: String, pod: SystemPod)] = []
      for pod in try await unreadyPods(of: set) {
        guard let node = pod.node, nodes.contains(node) else { continue }
        let problem: PodProblem? = PodProblem(pod)
        let state: SystemPod.State =
          problem?.isLasting == true || Self.crashesAgain(pod)
          ? .failing : problem?.kind == .creating ? .creating : .unready
        found.append(
          (node, SystemPod(pod, of: title, state, try await failure(of: pod, withLog: false)))
        )
      }
      return found
    }.flatMap(\.self)
  }

  /// Returns the presets' Deployments that lack pods, and the failing Deployments in kube-system.
  func systemDeployments() async throws -> [APIEvidence.Addon] {
    guard cluster.manages(.addons) else { return [] }
    let ofPresets: Set<String> = presetNamespaces.subtracting(["kube-system"])
    let needed: [String] = cluster.presets.flatMap(\.releases).compactMap(\.workload?.name)
    let all: [WorkloadView] = try await (ofPresets.sorted() + ["kube-system"]).concurrentMap(
      limit: 8
    ) {
      try await api.list("/apis/apps/v1/namespaces/\($0)/deployments", WorkloadView.init)
    }.flatMap(\.self)
    return try await all.concurrentMap(limit: 8) { object -> APIEvidence.Addon? in
      let plain: APIEvidence.Addon = APIEvidence.Addon(object)
      guard plain.ready < plain.wanted || needed.contains(plain.name) else { return nil }
      var (found, fails): (APIEvidence.Addon, Bool) = try await addon(object, withLog: false)
      found.isOurs = object.label(ApplySet.memberLabel) == ApplySet.id
      return fails || needed.contains(plain.name) ? found : nil
    }.compactMap(\.self)
  }

  /// Reads why a Deployment lacks ready pods; `fails` is true if waiting will not help.
  ///
  /// Set `withLog` only for Kubewright's own add-ons. Other pods may log secrets that we cannot
  /// redact.
  func addon(_ deployment: WorkloadView, withLog: Bool) async throws -> (
    addon: APIEvidence.Addon, fails: Bool
  ) {
    var addon: APIEvidence.Addon = APIEvidence.Addon(deployment)
    guard addon.ready < addon.wanted else { return (addon, false) }
    let pods: [PodView] = try await unreadyPods(of: deployment)
    let failing: PodView? = pods.first {
      PodProblem($0)?.isLasting == true || Self.crashesAgain($0)
    }
    let isRefused: Bool = addon.problem != nil
    guard let worst = failing ?? pods.first else { return (addon, isRefused) }
    addon.problem = try await failure(of: worst, withLog: withLog)
    let made: String = worst.created
    return (addon, failing != nil || made < Timestamp.now().advanced(bySeconds: -300).description)
  }

  /// Returns the cloud controller managers, with their errors about nodes.
  func cloudControllers() async throws -> [CloudController] {
    var found: [CloudController] = []
    for kind in ["deployment", "daemonset"] {
      for workload in try await api.list("/apis/apps/v1/\(kind)s", WorkloadView.init) {
        guard var controller = CloudController(workload, kind: kind) else { continue }
        if let pod = try await unreadyPods(of: workload).first {
          controller.problem = try await failure(of: pod, withLog: false)
        }
        // Only the leader logs errors, and any of the pods may be the leader.
        let logs: [String?] = try await Array(pods(of: workload).prefix(5)).concurrentMap(limit: 5)
        {
          try await log(of: $0)
        }
        for text in logs { controller.read(log: cluster.redacting(text ?? "")) }
        found.append(controller)
      }
    }
    return found
  }

  /// Returns the end of the log of a pod's first container; nil if the kubelet does not send it.
  private func log(of pod: PodView) async throws -> String? {
    let container: String = pod.containers.first?["name"]?.string ?? ""
    let path: String =
      Self.path(of: pod.name, in: pod.namespace)
      + "/log?tailLines=500&container=\(container.percentEncoded)"
    return try await Response(within: limit / 2) { try await api.text(path) }.value
  }

  private func pods(of workload: WorkloadView) async throws -> [PodView] {
    guard !workload.podLabels.isEmpty else { return [] }
    return try await api.pods(in: workload.namespace, labels: workload.podLabels)
  }

  private func unreadyPods(of workload: WorkloadView) async throws -> [PodView] {
    try await pods(of: workload).filter { !$0.isTerminating && !$0.isFinished && !$0.isReady }
  }

  private func failure(of pod: PodView, withLog: Bool) async throws -> Failure {
    guard let problem = PodProblem(pod) else {
      return Failure(
        .step,
        host: pod.node,
        "\(pod.qualifiedName) \(Self.crashesAgain(pod) ? "crashes" : "is not ready")",
        remedy: "kubectl logs -n \(pod.namespace) \(pod.name) --all-containers"
      )
    }
    let log: [String] =
      withLog
      ? try await Response(within: limit / 2) { try await api.details(of: problem) }.value ?? []
      : []
    let text: String = ([problem.description] + log.suffix(3)).joined(separator: "\n")
    return Failure(.step, host: problem.node, cluster.redacting(text), remedy: problem.remedy)
  }

  /// Whether a container has exited with an error twice in a row, without being in back-off yet.
  private static func crashesAgain(_ pod: PodView) -> Bool {
    let recent = Timestamp.now().advanced(bySeconds: -600)
    return pod.allStatuses.contains { container in
      [container.exit, container.previousExit].allSatisfy { exit in
        guard let exit, let code = exit.code, let end = exit.end else { return false }
        return code > 0 && exit.reason != "Unknown" && end > recent
      }
    }
  }

  private static func path(of pod: String, in namespace: String) -> String {
    "/api/v1/namespaces/\(namespace.percentEncoded)/pods/\(pod.percentEncoded)"
  }
}
