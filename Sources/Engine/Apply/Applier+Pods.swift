// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Planner
import Resources
import Values

/// Waits for the pods of nodes whose kubelets restart.
///
/// Their containers keep running, but services leave them out for some seconds: a new kubelet
/// reports them as not ready until their next probe, and the node controller does so if it sees the
/// node before it is Ready. If the next nodes followed at once, a service could lose all its pods.
/// Source: kubernetes/kubernetes issue 100277.
extension Applier {
  /// How long after its report of the node a new kubelet has begun to report the pods.
  private static let firstReports = Duration.seconds(3)
  /// How long it may take at most, so that a pod that is still ready by then stays ready.
  private static let lastReports = Duration.seconds(20)

  /// Returns the ready pods on those hosts of a batch whose kubelets restart.
  func readyPods(restarting batch: [HostPlan]) async throws -> [NodePod] {
    let nodes = batch.filter(\.restartsKubelet).map { gate.nodeName(of: $0.host) }
    // After a CA has expired, pods may work only when they have restarted, which comes later.
    guard !nodes.isEmpty, !survey.controlPlane.hasExpired else { return [] }
    do {
      return try await pods(on: nodes).filter(\.isReady)
    } catch is Failure {
      // The API may be down, or the user may not list pods.
      return []
    }
  }

  /// Waits until the pods are ready again, unless they have left or keep crashing.
  /// - Throws: `Failure` (`deadline`) with the pods that are not ready.
  func awaitReturn(of ready: [NodePod]) async throws {
    guard !ready.isEmpty else { return }
    let end = Time.now + min(Self.lastReports, gate.timeout / 2)
    try await Time.sleep(for: min(Self.firstReports, gate.timeout))
    let known = Dictionary(ready.map { ($0.uid, $0) }, uniquingKeysWith: { first, _ in first })
    var nodes = Set(ready.map(\.node))
    do {
      try await gate.until("the pods are ready again", host: nil) {
        let waiting = try await pods(on: nodes.sorted()).filter { pod in
          guard let former = known[pod.uid], !(pod.isLeaving || pod.isFinished || pod.isCrashing)
          else { return false }
          return !pod.isReady || pod.awaitsProbe(since: former) && Time.now < end
        }
        nodes = Set(waiting.map(\.node))
        let names = waiting.prefix(10).map { "\($0.title) on \(TerminalText.escape($0.node))" }
        return waiting.isEmpty ? nil : "not ready: " + names.joined(separator: ", ")
      }
    } catch var failure as Failure where failure.kind == .deadline {
      failure.remedy =
        "find the cause with `kubectl describe pod` before you run the same command again: it "
        + "continues with the next nodes"
      throw failure
    }
  }

  private func pods(on nodes: [String]) async throws -> [NodePod] {
    let clients = gate.clients
    return try await nodes.concurrentMap { node in
      try await clients.withAnyAPI { try await $0.pods(on: node) }
    }.flatMap(\.self)
  }
}

extension HostPlan {
  fileprivate var restartsKubelet: Bool {
    changes.contains { $0.id.name == "kubelet.service" && $0.action == .restart }
  }
}
