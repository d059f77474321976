// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// Moves the pods of nodes to other nodes, as far as their disruption budgets allow.
///
/// Pods without a controller stay: nothing would replace them, and they keep running while a kubelet
/// restarts.
struct NodeDrain: Sendable {
  let clients: ClusterClients
  /// How long the pods of one node may take.
  let timeout: Duration
  let events: EventSink

  /// Closes `node` for new pods, and waits until its pods have left.
  ///
  /// If they do not leave in time, or after another error, the node opens again.
  /// - Parameters:
  ///   - node: The node.
  ///   - stays: Its kubelet only restarts. Then it suffices that no container of the pods runs any more.
  /// - Returns: whether to open it afterwards; not if somebody else closed it.
  /// - Throws: `Failure` (`deadline`) with the pods that are left, and the budgets that keep them.
  @discardableResult
  func empty(_ node: NodeStatus, stays: Bool = false) async throws -> Bool {
    let isOurs = try await clients.withAnyAPI { try await $0.close(node) }
    do {
      try await awaitDeparture(from: node.name, stays: stays)
      if !stays { try await awaitVolumes(of: node.name) }
    } catch {
      // If this fails too, the next run opens it.
      if isOurs { try? await open(node.name) }
      throw error
    }
    await events(.stepDone(host: node.name, step: "its pods have left"))
    return isOurs
  }

  private func awaitDeparture(from node: String, stays: Bool) async throws {
    let poll = Poll(until: "the pods of \(node) have left", timeout: timeout, events)
    // Some pods may run on closed nodes, so that their successors come back.
    var first: Set<String>?
    while true {
      var kept: [String] = []
      do {
        let pods = try await clients.withAnyAPI { try await $0.pods(on: node) }
          .filter { $0.moves && first?.contains($0.uid) != false && !(stays && $0.hasEnded) }
        first = first ?? Set(pods.map(\.uid))
        kept = try await clients.withAnyAPI { try await evict(pods, $0) }
        if kept.isEmpty { return }
        // Only the kubelet confirms the end of a pod, and its machine may have failed just before.
        if !stays, Self.areEnding(kept), await hasFailed(node) { return }
      } catch let failure as Failure where failure.kind == .unreachable || failure.kind == .step {
        // API servers restart during an upgrade.
        kept = [failure.why ?? failure.what]
      }
      guard try await poll.again(kept[0]) else { throw Self.stuck(node, kept, after: timeout) }
    }
  }

  /// Whether a node is known not to be Ready.
  private func hasFailed(_ node: String) async -> Bool {
    (try? await clients.withAnyAPI { try await $0.node(node) })?.ready == false
  }

  /// Waits up to a minute until the kubelet has reported that it no longer uses any volume.
  ///
  /// It reports every 10 s. If it stops before, other nodes get the volumes only after 6 minutes.
  /// Source: maxWaitForUnmountDuration of the attach-detach controller.
  private func awaitVolumes(of node: String) async throws {
    let limit = min(timeout, .seconds(60))
    let poll = Poll(until: "\(node) has released its volumes", timeout: limit, events)
    while true {
      // After an error, nobody knows whether there are any.
      let volumes = try? await clients.withAnyAPI { try await $0.volumesInUse(on: node) }
      guard volumes != [], try await poll.again(volumes?.first ?? "") else { return }
    }
  }

  /// Moves the pods of a node that is about to be removed, if other nodes stay.
  ///
  /// Does nothing for a node that does not work, and if the user may not list the nodes.
  func empty(_ name: String, leaving: Set<String>) async throws {
    let found: [NodeStatus]
    do {
      found = try await clients.withAnyAPI { try await $0.nodes() }
    } catch let failure as Failure
      where failure.kind == .unreachable || failure.kind.isAccessDenied
    {
      return
    }
    guard let node = found.first(where: { $0.name == name && $0.ready }),
      found.contains(where: { $0.ready && $0.isSchedulable && !leaving.contains($0.name) })
    else { return }
    try await empty(node)
  }

  private static let ending = " is ending"

  private static func areEnding(_ kept: [String]) -> Bool {
    kept.allSatisfy { $0.hasSuffix(ending) }
  }

  /// Asks all pods to leave; returns those that are still there, and why.
  private func evict(_ pods: [NodePod], _ api: KubernetesAPI) async throws -> [String] {
    var kept: [String] = []
    for pod in pods {
      guard !pod.isLeaving, let why = try await api.evict(pod) else {
        kept.append(pod.title + Self.ending)
        continue
      }
      kept.insert("\(pod.title): \(why)", at: 0)
    }
    return kept
  }

  func open(_ node: String) async throws {
    try await clients.withAnyAPI { try await $0.open(node) }
    await events(.stepDone(host: node, step: "takes pods again"))
  }

  private static func stuck(_ node: String, _ kept: [String], after timeout: Duration) -> Failure {
    Failure(
      .deadline,
      host: node,
      "its pods did not leave within \(timeout.components.seconds) s, so it stays as it is",
      why: kept.prefix(10).joined(separator: "\n"),
      remedy: areEnding(kept)
        ? "set upgrade.drainTimeout to more seconds, then run the same command again"
        : "start more pods or change their budget, then run the same command again; to move no "
          + "pods, set upgrade.pods to stay"
    )
  }
}
