// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// Checks whether the workloads of add-ons and manifests run, and finds out why if they do not.
actor RolloutWatch {
  private enum Access {
    case anyServer(ClusterClients)
    case server(KubernetesAPI)
  }

  private let access: Access
  private let workloads: [APIObject]
  private let skippedNodes: Set<String>
  /// What the logs of their pods may contain.
  private let secrets: [Sensitive]
  /// When each pod first had a lasting problem.
  private var firstSeen: [String: Duration] = [:]
  /// How often each pod had restarted when the watch first saw it.
  private var formerRestarts: [String: Int] = [:]
  /// The unfinished rollouts of the last check.
  private var waiting: [String] = []
  /// The problems of the last check, lasting ones first.
  private var problems: [PodProblem] = []

  /// How long a lasting problem may exist before it counts: a registry may fail once.
  private static let timeout = Duration.seconds(10)

  init(clients: ClusterClients, objects: [APIObject], without nodes: Set<String> = []) {
    self.init(.anyServer(clients), objects, nodes)
  }

  init(api: KubernetesAPI, objects: [APIObject], without nodes: Set<String> = []) {
    self.init(.server(api), objects, nodes)
  }

  private init(_ access: Access, _ objects: [APIObject], _ skippedNodes: Set<String>) {
    (self.access, self.skippedNodes) = (access, skippedNodes)
    secrets = objects.flatMap { $0.passwords + $0.generated }
    workloads = objects.filter { Rollout($0.content) != nil }
  }

  private func withAPI<Result: Sendable>(_ body: (KubernetesAPI) async throws -> Result)
    async throws -> Result
  {
    switch access {
    case .anyServer(let clients): try await clients.withAnyAPI(body)
    case .server(let api): try await body(api)
    }
  }

  var isEmpty: Bool { workloads.isEmpty }

  /// Returns the unfinished rollouts and the problems of their pods; nil if all workloads run.
  func check() async throws -> String? {
    let (workloads, skippedNodes) = (workloads, skippedNodes)
    let (waiting, pods) = try await withAPI { api in
      let resources = try await api.resources(of: Set(workloads.map(\.apiVersion)))
      let found = try await workloads.concurrentMap(limit: KubernetesAPI.requestLimit) {
        workload -> (String?, [JSONValue]) in
        guard let resource = resources[workload] else { return (nil, []) }
        let path = resource.path(name: workload.name, namespace: workload.namespace)
        guard let object = try await api.get(path) else {
          return ("\(workload.title) is missing", [])
        }
        guard let rollout = Rollout(object), let missing = rollout.missing else { return (nil, []) }
        let namespace = workload.namespace ?? "default"
        let pods = Self.newest(try await api.pods(in: namespace, labels: rollout.podLabels))
        if Rollout.isComplete(object, pods, without: skippedNodes) { return (nil, []) }
        return ("\(workload.title): \(missing)", pods)
      }
      return (found.compactMap(\.0), found.flatMap(\.1))
    }
    note(pods)
    self.waiting = waiting
    guard !waiting.isEmpty else { return nil }
    return (waiting + problems.map(\.description)).joined(separator: "; ")
  }

  /// Leaves out the pods of a Deployment's earlier versions, which stay until the new ones run.
  static func newest(_ pods: [JSONValue]) -> [JSONValue] {
    func version(_ pod: JSONValue) -> String? {
      pod["metadata"]?["labels"]?["pod-template-hash"]?.string
    }
    func creation(_ pod: JSONValue) -> String {
      pod["metadata"]?["creationTimestamp"]?.string ?? ""
    }
    let newest = pods.max { creation($0) < creation($1) }.flatMap(version)
    return newest == nil ? pods : pods.filter { version($0) == newest }
  }

  /// Whether the pod crashed before the wait, and the run may have repaired the cause.
  ///
  /// It gets two more starts: at the first, it may still see the former ConfigMap.
  private func mayRecover(_ pod: JSONValue) -> Bool {
    let restarts =
      ["initContainerStatuses", "containerStatuses"]
      .flatMap { pod["status"]?[$0]?.array ?? [] }.compactMap { $0["restartCount"]?.integer }.max()
      ?? 0
    let uid = pod["metadata"]?["uid"]?.string ?? ""
    let former = formerRestarts[uid] ?? restarts
    formerRestarts[uid] = former
    return former > 0 && max(0, restarts) - former < 2
  }

  private func note(_ pods: [JSONValue]) {
    let problems = pods.compactMap(PodProblem.init)
    let settled = pods.filter { !mayRecover($0) }.compactMap(PodProblem.init)
    let now = Time.now
    firstSeen = firstSeen.filter { pod, _ in problems.contains { $0.pod == pod } }
    for problem in settled where problem.isLasting && firstSeen[problem.pod] == nil {
      firstSeen[problem.pod] = now
    }
    // Every pod is created at some time, so that explains least.
    func rank(_ problem: PodProblem) -> Int {
      problem.isLasting ? 0 : problem.kind == .creating ? 2 : 1
    }
    self.problems = (0...2).flatMap { wanted in problems.filter { rank($0) == wanted } }
  }

  /// Returns a problem that waiting does not solve, if there is one.
  func problem() async throws -> String? {
    guard let worst = problems.first, worst.isLasting, let since = firstSeen[worst.pod],
      Time.now - since >= Self.timeout
    else { return nil }
    return worst.description
  }

  /// Returns the failure with the worst problem, the log of its pod, and a remedy.
  func explained(_ failure: Failure) async throws -> Failure {
    guard let found = problems.first else { return failure }
    var failure = failure
    let (worst, details) = try await withAPI { api in
      let worst = found.told(by: try await api.event(about: found) ?? found.message)
      return (worst, try await api.details(of: worst))
    }
    failure.why = Redactor(secrets).redact(
      (waiting + [worst.description] + details).joined(separator: "\n")
    )
    failure.remedy = worst.remedy
    return failure
  }
}

extension KubernetesAPI {
  func pods(in namespace: String, labels: [String: String]) async throws -> [JSONValue] {
    let selector = labels.sorted { $0.key < $1.key }
      .map { "\($0.key.replacing("/", with: "%2F"))%3D\($0.value)" }.joined(separator: "%2C")
    return try await list("/api/v1/namespaces/\(namespace)/pods?labelSelector=\(selector)")
  }

  /// Returns the latest event that says why an image is not pulled or a pod is not created.
  fileprivate func event(about problem: PodProblem) async throws -> String? {
    let isWanted: (JSONValue) -> Bool
    switch problem.kind {
    case .image: isWanted = { $0["message"]?.string?.hasPrefix("Failed to pull image") == true }
    case .creating:
      // It has a node now.
      isWanted = { $0["type"]?.string == "Warning" && $0["reason"]?.string != "FailedScheduling" }
    default: return nil
    }
    let events = try await get(
      "/api/v1/namespaces/\(problem.namespace)/events?fieldSelector=involvedObject.name%3D\(problem.pod)"
    )
    return (events?["items"]?.array ?? []).last(where: isWanted)?["message"]?.string
  }

  /// Returns the last lines of the container's log; after a crash, those of the crashed container.
  func details(of problem: PodProblem) async throws -> [String] {
    let pods = "/api/v1/namespaces/\(problem.namespace)/pods"
    switch problem.kind {
    case .crash(let container), .unready(let container):
      let log = try? await text(
        "\(pods)/\(problem.pod)/log?container=\(container)&previous=\(problem.isLasting)&tailLines=8"
      )
      return (log ?? "").split(separator: "\n").map { "  " + TerminalText.escape(String($0)) }
    case .image, .configuration, .creating, .unschedulable: return []
    }
  }
}
