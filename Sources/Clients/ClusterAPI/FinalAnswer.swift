// SPDX-License-Identifier: Apache-2.0

/// How long a pod has had a problem that the kubelet's retries cannot solve.
///
/// Any other problem, such as a busy registry or a missing Secret, gets all the time of a wait.
package struct FinalAnswer: Sendable {
  private var since: Duration?

  /// The time for the kubelet's first retry, which begins 10 to 15 s after a failure, and its result.
  ///
  /// Source: imageBackOffPeriod in pkg/kubelet/kubelet.go, and the jitter in pod_workers.go.
  private static let patience: Duration = .seconds(30)

  package init() {}

  /// Records the pod's problem at one poll.
  package mutating func note(_ problem: PodProblem?, at now: Duration) {
    guard let problem else {
      since = nil
      return
    }
    guard let isFinal = problem.isFinal else { return }
    since = isFinal ? since ?? now : nil
  }

  /// Whether the answer has outlasted a retry.
  package func stands(at now: Duration) -> Bool { since.map { now - $0 >= Self.patience } == true }
}
