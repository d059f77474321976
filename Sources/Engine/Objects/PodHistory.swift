// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// The problems of pods during one wait, and whether more waiting can help.
struct PodHistory {
  /// Those of the last look, the worst first.
  private(set) var problems: [PodProblem] = []
  /// When each pod first had a lasting problem.
  private var firstSeen: [String: Duration] = [:]
  /// How often each container of each pod had restarted at the first look.
  private var formerRestarts: [String: [String: Int]] = [:]

  /// How long a lasting problem may exist before it counts: a registry may fail once.
  private static let timeout = Duration.seconds(10)

  mutating func note(_ pods: [JSONValue], at now: Duration) {
    let found = pods.compactMap(PodProblem.init)
    firstSeen = firstSeen.filter { pod, _ in found.contains { $0.pod == pod } }
    for pod in pods where !mayRecover(pod) {
      guard let problem = PodProblem(pod), problem.isLasting else { continue }
      firstSeen[problem.pod] = firstSeen[problem.pod] ?? now
    }
    // Every pod is created at some time, so that explains least.
    func rank(_ problem: PodProblem) -> Int {
      guard problem.isLasting else { return problem.kind == .creating ? 3 : 2 }
      return firstSeen[problem.pod] == nil ? 1 : 0
    }
    problems = (0...3).flatMap { wanted in found.filter { rank($0) == wanted } }
  }

  /// Returns a problem that waiting does not solve.
  func hopeless(at now: Duration) -> PodProblem? {
    problems.first { $0.isLasting && now - (firstSeen[$0.pod] ?? now) >= Self.timeout }
  }

  func remedy(for problem: PodProblem) -> String {
    guard problem.isLasting, firstSeen[problem.pod] == nil else { return problem.remedy }
    return "it crashed before this run, and may wait five minutes for its next start: run "
      + "`kubectl delete pod -n \(problem.namespace) \(problem.pod)`, and then this command again"
  }

  /// Whether the pod crashed before the wait, and the run may have repaired the cause.
  ///
  /// It gets two more starts: at the first, it may still see the former ConfigMap.
  private mutating func mayRecover(_ pod: JSONValue) -> Bool {
    var restarts: [String: Int] = [:]
    for key in ["initContainerStatuses", "containerStatuses"] {
      for status in pod["status"]?[key]?.array ?? [] {
        restarts[status["name"]?.string ?? ""] = max(0, status["restartCount"]?.integer ?? 0)
      }
    }
    let uid = pod["metadata"]?["uid"]?.string ?? ""
    formerRestarts[uid] = formerRestarts[uid] ?? restarts
    guard case .crash(let name) = PodProblem(pod)?.kind, let former = formerRestarts[uid]?[name]
    else { return false }
    return former > 0 && restarts[name, default: 0] - former < 2
  }
}
