// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// The problems of pods during one wait, and whether more waiting can help.
struct PodHistory {
  /// The problems from the last poll, worst first.
  private(set) var problems: [PodProblem] = []
  /// The pods with a lasting problem that has occurred during this wait.
  private var answers: [String: FinalAnswer] = [:]
  /// The pods whose kubelet has been backing off from a pull since before this wait.
  ///
  /// The run may have repaired the cause, and the next attempt may be five minutes away.
  private var backingOff: Set<String>?
  /// How often each container of each pod had restarted at the first poll.
  private var previousRestarts: [String: [String: Int]] = [:]
  /// The highest value of each counter, so that flapping pods do not count as progress.
  private var records: [String: Int] = [:]
  /// When the rollout last made progress, or a node was still creating one of its pods.
  private var lastActivity: Duration?

  /// How long a crash loop is tolerated after the rollout last made progress.
  ///
  /// Pods often crash until their dependencies run. In this time, a kubelet starts a container five
  /// times.
  private static let crashTimeout = Duration.seconds(90)

  /// How many polls have found new progress in the rollout.
  private(set) var progress = 0

  /// Records one poll; `counts` holds progress counters, such as the updated replicas.
  mutating func note(_ pods: [PodView], counts: [String: Int] = [:], at now: Duration) {
    let found = pods.compactMap(PodProblem.init)
    let previous = records
    records.merge(counts) { max($0, $1) }
    for start in pods.flatMap(Self.starts) { records[start] = 1 }
    if records != previous { progress += 1 }
    if lastActivity == nil || records != previous || found.contains(where: { $0.kind == .creating })
    {
      lastActivity = now
    }
    let waiting: Set<String> = Set(found.filter(\.awaitsNextPull).map(\.id))
    backingOff = backingOff?.intersection(waiting) ?? waiting
    answers = answers.filter { id, _ in found.contains { $0.id == id } }
    for pod in pods where !mayRecover(pod) {
      guard let problem = PodProblem(pod), problem.isLasting,
        backingOff?.contains(problem.id) != true
      else { continue }
      answers[problem.id, default: FinalAnswer()].note(problem, at: now)
    }
    // Every pod passes through the creation state, so that state is the least informative.
    func rank(_ problem: PodProblem) -> Int {
      guard problem.isLasting else { return problem.kind == .creating ? 3 : 2 }
      return answers[problem.id] == nil ? 1 : 0
    }
    problems = (0...3).flatMap { wanted in found.filter { rank($0) == wanted } }
  }

  /// Returns a problem that waiting does not solve.
  func hopeless(at now: Duration) -> PodProblem? {
    let isQuiet = now - (lastActivity ?? now) >= Self.crashTimeout
    return problems.first { problem in
      if case .crash = problem.kind, !isQuiet { return false }
      return problem.isLasting && answers[problem.id]?.stands(at: now) == true
    }
  }

  /// Returns a key for each started container of the pod.
  ///
  /// Keys use the node and container names, so that a replacement pod does not count as progress.
  private static func starts(of pod: PodView) -> [String] {
    pod.allStatuses.filter { $0.id != nil }.map { "started \(pod.node ?? "") \($0.name)" }
  }

  func remedy(for problem: PodProblem) -> String {
    guard problem.isLasting, answers[problem.id] == nil else { return problem.remedy }
    let restart: String =
      "run `kubectl delete pod -n \(problem.namespace) \(problem.pod)`, and then this command again"
    guard case .image = problem.kind else {
      return "it crashed before this run, and may wait five minutes for its next start: \(restart)"
    }
    return "\(problem.remedy); the kubelet may wait five minutes for its next pull, so \(restart)"
  }

  /// Whether the pod crashed before the wait, and the run may have repaired the cause.
  ///
  /// The pod is allowed two more starts, because the first start may still see the previous
  /// ConfigMap.
  private mutating func mayRecover(_ pod: PodView) -> Bool {
    var restarts: [String: Int] = [:]
    for status in pod.allStatuses { restarts[status.name] = max(0, status.restarts) }
    let uid: String = pod.uid
    previousRestarts[uid] = previousRestarts[uid] ?? restarts
    guard case .crash(let name) = PodProblem(pod)?.kind, let previous = previousRestarts[uid]?[name]
    else { return false }
    return previous > 0 && restarts[name, default: 0] - previous < 2
  }
}

extension PodProblem {
  fileprivate var id: String { "\(namespace)/\(pod)" }
}
