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
    let list: [JSONValue] = try await api.list(path, limit: 2000) { $0 }
    func time(_ event: JSONValue, _ key: String) -> String { event[key]?.string ?? "" }
    func ago(_ seconds: Int64) -> String {
      Timestamp.now().advanced(bySeconds: -seconds).description
    }
    let recent: String = ago(120)
    let settled: String = ago(20)
    let events: [JSONValue] = list.sorted { time($0, "lastTimestamp") > time($1, "lastTimestamp") }
    var found: Warnings = Warnings()
    for event in events where event["involvedObject"]?["kind"] == "Node" {
      // Each kubelet start emits some one-time warnings.
      guard time(event, "lastTimestamp") > recent,
        event["count"]?.integer ?? 1 > 1 || event["reason"] == "SystemOOM"
      else { continue }
      let text: String = "\(event["reason"]?.string ?? ""): \(event["message"]?.string ?? "")"
      found.nodes.append((event["involvedObject"]?["name"]?.string ?? "", cluster.redacting(text)))
    }
    // Select lasting problems by age, not by count: each failed sandbox creation has a different
    // message, and so a separate event.
    let lasting: [JSONValue] = events.filter {
      $0["involvedObject"]?["kind"] == "Pod" && time($0, "firstTimestamp") < settled
    }
    let kinds: [Bool: [JSONValue]] = Dictionary(grouping: lasting) {
      StuckPod.sandboxReasons.contains($0["reason"]?.string ?? "")
    }
    let chosen: [JSONValue] = [true, false].flatMap { isSandbox -> [JSONValue] in
      var seen: Set<String?> = []
      // A pod's longest message has the cause; others only name its state.
      let all: [JSONValue] = kinds[isSandbox] ?? []
      let byPod: [String?: [JSONValue]] = Dictionary(grouping: all) {
        $0["involvedObject"]?["uid"]?.string
      }
      let pods: [String?] = all.map { $0["involvedObject"]?["uid"]?.string }.filter {
        seen.insert($0).inserted
      }
      return pods.prefix(Self.podLimit).compactMap { pod in
        byPod[pod]?.prefix(isSandbox ? 1 : 3).max {
          $0["message"]?.string?.count ?? 0 < $1["message"]?.string?.count ?? 0
        }
      }
    }
    found.pods = try await chosen.concurrentMap(limit: Self.podLimit) { try await stuckPod(of: $0) }
      .compactMap(\.self)
    return found
  }

  /// Returns nil if the pod has progressed past the event.
  private func stuckPod(of event: JSONValue) async throws -> (node: String, pod: StuckPod)? {
    let target: JSONValue? = event["involvedObject"]
    let reason: String = event["reason"]?.string ?? ""
    guard let name = target?["name"]?.string, let namespace = target?["namespace"]?.string,
      let pod = try await api.get(
        "/api/v1/namespaces/\(namespace.percentEncoded)/pods/\(name.percentEncoded)"
      ),
      pod["metadata"]?["uid"] == target?["uid"], pod["spec"]?["runtimeClassName"] == nil,
      pod["metadata"]?["deletionTimestamp"] == nil, let problem = PodProblem(pod),
      let node = problem.node
    else { return nil }
    let isStuck: Bool =
      StuckPod.sandboxReasons.contains(reason)
      ? problem.kind == .creating && pod["status"]?["podIP"] == nil
      : pod["status"]?["phase"] == "Pending"
    let message: String = cluster.redacting(event["message"]?.string ?? "")
    return isStuck ? (node, StuckPod(pod, reason: reason, message: message)) : nil
  }

  /// Returns the unready pods on `nodes` that belong to DaemonSets that nodes depend on.
  func systemPods(on nodes: Set<String>) async throws -> [(node: String, pod: SystemPod)] {
    let namespaces: Set<String> = presetNamespaces.union(["kube-system"])
    let sets: [JSONValue] = try await api.list("/apis/apps/v1/daemonsets").filter { set in
      let priority: JSONValue? = set["spec"]?["template"]?["spec"]?["priorityClassName"]
      return set["status"]?["numberUnavailable"]?.integer ?? 0 > 0
        && (namespaces.contains(Self.namespace(of: set)) || priority == "system-node-critical")
    }
    return try await sets.concurrentMap(limit: 8) { set -> [(node: String, pod: SystemPod)] in
      let title: String = "\(Self.namespace(of: set))/\(set["metadata"]?["name"]?.string ?? "")"
      var found: [(node: String, pod: SystemPod)] = []
      for pod in try await unreadyPods(of: set) {
        guard let node = pod["spec"]?["nodeName"]?.string, nodes.contains(node) else { continue }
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
    let all: [JSONValue] = try await (ofPresets.sorted() + ["kube-system"]).concurrentMap(limit: 8)
    {
      try await api.list("/apis/apps/v1/namespaces/\($0)/deployments")
    }.flatMap(\.self)
    return try await all.concurrentMap(limit: 8) { object -> APIEvidence.Addon? in
      let plain: APIEvidence.Addon = APIEvidence.Addon(object)
      guard plain.ready < plain.wanted || needed.contains(plain.name) else { return nil }
      var (found, fails): (APIEvidence.Addon, Bool) = try await addon(object, withLog: false)
      found.isOurs = object["metadata"]?["labels"]?[ApplySet.memberLabel]?.string == ApplySet.id
      return fails || needed.contains(plain.name) ? found : nil
    }.compactMap(\.self)
  }

  /// Reads why a Deployment lacks ready pods; `fails` is true if waiting will not help.
  ///
  /// Set `withLog` only for Kubewright's own add-ons. Other pods may log secrets that we cannot
  /// redact.
  func addon(_ deployment: JSONValue, withLog: Bool) async throws -> (
    addon: APIEvidence.Addon, fails: Bool
  ) {
    var addon: APIEvidence.Addon = APIEvidence.Addon(deployment)
    guard addon.ready < addon.wanted else { return (addon, false) }
    let pods: [JSONValue] = try await unreadyPods(of: deployment)
    let failing: JSONValue? = pods.first {
      PodProblem($0)?.isLasting == true || Self.crashesAgain($0)
    }
    let isRefused: Bool = addon.problem != nil
    guard let worst = failing ?? pods.first else { return (addon, isRefused) }
    addon.problem = try await failure(of: worst, withLog: withLog)
    let made: String = worst["metadata"]?["creationTimestamp"]?.string ?? ""
    return (addon, failing != nil || made < Timestamp.now().advanced(bySeconds: -300).description)
  }

  /// Returns the cloud controller managers, with their errors about nodes.
  func cloudControllers() async throws -> [CloudController] {
    var found: [CloudController] = []
    for kind in ["deployment", "daemonset"] {
      for workload in try await api.list("/apis/apps/v1/\(kind)s") {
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
  private func log(of pod: JSONValue) async throws -> String? {
    let name: String = pod["metadata"]?["name"]?.string ?? ""
    let container: String = pod["spec"]?["containers"]?[0]?["name"]?.string ?? ""
    let path: String =
      "/api/v1/namespaces/\(Self.namespace(of: pod).percentEncoded)/pods/\(name.percentEncoded)"
      + "/log?tailLines=500&container=\(container.percentEncoded)"
    return try await Response(within: limit / 2) { try await api.text(path) }.value
  }

  private func pods(of workload: JSONValue) async throws -> [JSONValue] {
    let labels: [String: String] =
      (workload["spec"]?["selector"]?["matchLabels"]?.object ?? [:]).compactMapValues(\.string)
    guard !labels.isEmpty else { return [] }
    return try await api.pods(in: Self.namespace(of: workload), labels: labels)
  }

  private func unreadyPods(of workload: JSONValue) async throws -> [JSONValue] {
    try await pods(of: workload).filter { pod in
      let conditions: [JSONValue] = pod["status"]?["conditions"]?.array ?? []
      return pod["metadata"]?["deletionTimestamp"] == nil && pod["status"]?["phase"] != "Failed"
        && pod["status"]?["phase"] != "Succeeded"
        && !conditions.contains { $0["type"] == "Ready" && $0["status"] == "True" }
    }
  }

  private func failure(of pod: JSONValue, withLog: Bool) async throws -> Failure {
    guard let problem = PodProblem(pod) else {
      let namespace: String = Self.namespace(of: pod)
      let name: String = pod["metadata"]?["name"]?.string ?? ""
      return Failure(
        .step,
        host: pod["spec"]?["nodeName"]?.string,
        "\(namespace)/\(name) \(Self.crashesAgain(pod) ? "crashes" : "is not ready")",
        remedy: "kubectl logs -n \(namespace) \(name) --all-containers"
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
  private static func crashesAgain(_ pod: JSONValue) -> Bool {
    let recent: String = Timestamp.now().advanced(bySeconds: -600).description
    let containers: [JSONValue] = ["initContainerStatuses", "containerStatuses"].flatMap {
      pod["status"]?[$0]?.array ?? []
    }
    return containers.contains { container in
      ["state", "lastState"].allSatisfy { key in
        let end: JSONValue? = container[key]?["terminated"]
        return end?["exitCode"]?.integer ?? 0 > 0 && end?["reason"] != "Unknown"
          && end?["finishedAt"]?.string ?? "" > recent
      }
    }
  }

  private static func namespace(of object: JSONValue) -> String {
    object["metadata"]?["namespace"]?.string ?? ""
  }
}
