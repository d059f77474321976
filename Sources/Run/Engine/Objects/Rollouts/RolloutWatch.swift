// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// Checks whether the workloads of add-ons and manifests run, and finds out why if they do not.
struct RolloutWatch {
  enum Access {
    case anyServer(ClusterClients)
    case server(KubernetesAPI)
  }

  private let access: Access
  private let workloads: [APIObject]
  private let skippedNodes: Set<String>
  private let loop: WorkloadWait
  /// The secrets that the pods' logs may contain.
  private let secrets: [Sensitive]
  private var history = PodHistory()
  private var latest = Rollouts()
  /// The nodes whose pods no rollout waits for.
  var leavingNodes: Set<String> = []

  var isEmpty: Bool { workloads.isEmpty }

  init(_ access: Access, _ objects: [APIObject], without nodes: Set<String>, _ loop: WorkloadWait) {
    self.access = access
    skippedNodes = nodes
    self.loop = loop
    secrets = objects.flatMap(\.secrets)
    workloads = objects.filter { object in
      guard let workload = Workload(WorkloadView(object.content)), workload.kind != .replicaSet
      else {
        return false
      }
      return workload.hold != .onDelete && !loop.tolerated.contains(object.workloadName)
    }
  }

  private func withAPI<Result: Sendable>(_ body: (KubernetesAPI) async throws -> Result)
    async throws -> Result
  {
    switch access {
    case .anyServer(let clients): try await clients.withAnyAPI(body)
    case .server(let api): try await body(api)
    }
  }

  /// Waits until the workloads run; returns false after a warning.
  /// - Throws: `Failure` (`deadline`) with the pod, its problem and a remedy.
  @discardableResult
  func wait(until what: String) async throws -> Bool {
    var watch: Self = self
    guard var stall = try await loop.stall(until: what, { try await watch.look() }) else {
      return true
    }
    stall.failure = try await watch.explained(stall.failure)
    // Only warn if workers were skipped, because the rollout may be waiting for one of them.
    guard !skippedNodes.isEmpty else { throw stall.offeringOptions }
    await loop.events(.note("warning: \(stall.failure)"))
    return false
  }

  mutating func look() async throws -> WorkloadWait.PollResult {
    guard !workloads.isEmpty else { return WorkloadWait.PollResult(lags: []) }
    let workloads = workloads
    let nodes = skippedNodes.union(leavingNodes)
    latest = try await withAPI { try await Rollouts(of: workloads, without: nodes, $0) }
    history.note(latest.pods + latest.networkPods, counts: latest.counts, at: Time.now)
    let causes: [String] =
      latest.unfinished.isEmpty ? [] : refusals + history.problems.map(\.description)
    return WorkloadWait.PollResult(
      lags: latest.unfinished + causes.map { PendingCondition(name: "", text: $0) },
      progress: history.progress,
      lastingProblem: history.hopeless(at: Time.now)?.description
    )
  }

  private var refusals: [String] { latest.refused.map { $0.description(hiding: secrets) } }

  /// Omits the pods of a Deployment's earlier revisions, which stay until the new pods run.
  static func newest(_ pods: [PodView]) -> [PodView] {
    let newest: String? = pods.max { $0.created < $1.created }?.templateHash
    return newest == nil ? pods : pods.filter { $0.templateHash == newest }
  }

  /// Returns the failure with the worst problem of each workload, the logs of those pods, and remedies.
  private func explained(_ failure: Failure) async throws -> Failure {
    var lines: [String] = latest.unfinished.map(\.text) + refusals
    var seen: Set<String?> = []
    var worst: [PodProblem] = []
    for found in history.problems {
      let owner: String? = latest.owners["\(found.namespace)/\(found.pod)"]
      guard seen.insert(owner).inserted else { continue }
      // Show logs only for awaited workloads. Another chart's pod may log secrets we cannot redact.
      let showsLog: Bool = owner != nil && worst.count < Self.mostDetails
      let problem: PodProblem = try await withAPI { api in
        found.told(by: try await api.event(about: found) ?? found.message)
      }
      lines.append(problem.description)
      if showsLog { lines += try await withAPI { try await $0.details(of: problem) } }
      worst.append(problem)
    }
    var remedies: [String] =
      worst.filter(\.isLasting).map(history.remedy)
      + latest.refused.map { $0.remedy(among: workloads) }
    // Advise on waiting pods only as a fallback: they may depend on the failing or rejected pods.
    if remedies.isEmpty { remedies = worst.map(history.remedy) }
    guard !remedies.isEmpty else { return failure }
    var failure: Failure = failure
    failure.why = Redactor(secrets).redact(lines.joined(separator: "\n"))
    failure.remedy = remedies.distinct.prefix(Self.mostDetails).joined(separator: "\n  ")
    return failure
  }

  /// How many logs and remedies one error shows.
  private static let mostDetails: Int = 5
}

extension APIObject {
  /// `NAMESPACE/NAME`, the format of `--tolerate`.
  var workloadName: String { "\(namespace ?? "default")/\(name)" }
}

extension KubernetesAPI {
  func pods(in namespace: String, labels: [String: String]) async throws -> [PodView] {
    let selector = labels.sorted { $0.key < $1.key }
      .map { "\($0.key.replacing("/", with: "%2F"))%3D\($0.value)" }.joined(separator: "%2C")
    return try await skim(
      "/api/v1/namespaces/\(namespace)/pods?labelSelector=\(selector)",
      PodView.init
    )
  }

  /// Returns the latest event that says why an image is not pulled or a pod is not created.
  fileprivate func event(about problem: PodProblem) async throws -> String? {
    let isWanted: (EventView) -> Bool
    switch problem.kind {
    case .image: isWanted = { $0.message.hasPrefix("Failed to pull image") }
    case .creating:
      // The pod has been scheduled by now, so FailedScheduling events are stale.
      isWanted = { $0.isWarning && $0.reason != "FailedScheduling" }
    default: return nil
    }
    let events = try await list(
      "/api/v1/namespaces/\(problem.namespace)/events?fieldSelector=involvedObject.name%3D\(problem.pod)"
    )
    return events.map(EventView.init).last(where: isWanted)?.message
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
