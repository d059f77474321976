// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import PKI
import Transport
import Values

/// Replaces all pods that a controller made, as their own rollout strategy says.
///
/// Programs in pods read the cluster's CA and their tokens when they start. Running it again
/// restarts nothing twice.
package struct WorkloadRestart: Sendable {
  /// What pods get by it.
  package enum Purpose: String, Sendable {
    case newCA = "trust the new CA"
    case newTokens = "have new tokens"
  }

  private let clients: ClusterClients
  private let purpose: Purpose
  private let timeout: Duration
  private let events: EventSink
  /// The nodes that are down; their pods start anew when they return.
  package var absentNodes: Set<String> = []

  /// The annotation of restarted pods: when the restart began, and the CA or key that they get.
  fileprivate static let mark = "kubewright/restarted"

  /// `timeout` is how long the rollouts may make no progress.
  package init(
    _ clients: ClusterClients,
    so purpose: Purpose,
    timeout: Duration,
    events: @escaping EventSink
  ) {
    self.clients = clients
    self.purpose = purpose
    self.timeout = timeout
    self.events = events
  }

  /// Workloads that cannot restart only cause a warning, as long as no pod of theirs runs.
  /// - Throws: `Failure` if a workload breaks by the restart, or if running pods of workloads are
  ///   still the old ones. These would lose the API with the former CA or key.
  package func run() async throws {
    await events(.phase("restart all workloads"))
    let stranded: Set<String> = try await strandedSets()
    var found: [Workload] = try await workloads()
    for index in found.indices where stranded.contains(found[index].uid) {
      found[index].obstacle = "it has a pod on a node that is down"
    }
    let credential = clients.pki.map { pki in
      Digest(of: purpose == .newCA ? pki.authority(.cluster) : pki.serviceAccountPublicKey).short
    }
    let key = credential ?? ""
    // An interrupted run has restarted some already.
    let begun = found.flatMap(\.marks).filter { $0.hasSuffix(" \(key)") }.min()
    let mark = begun ?? "\(Timestamp.now()) \(key)"
    var left = try await restart(found, mark)
    let restarted = Set(found.map(\.path)).subtracting(left.keys)
    let broken = Set(found.filter { $0.missing != nil }.map(\.path))
    left.merge(try await awaitRollouts(of: restarted, broken: broken)) { $1 }
    if !left.isEmpty {
      await events(
        .note("warning: these workloads did not restart: " + Self.list(left.values, by: "; "))
      )
    }
    try await requireNewPods(mark, except: stranded)
  }

  /// Returns the UIDs of the StatefulSets with a pod on an absent node.
  ///
  /// They may have no pod to spare, and their controller starts none behind the missing one.
  private func strandedSets() async throws -> Set<String> {
    guard !absentNodes.isEmpty else { return [] }
    let owners: [String?] = try await clients.withAnyAPI { api in
      try await api.list("/api/v1/pods") { pod -> String? in
        let owner: JSONValue? = pod["metadata"]?["ownerReferences"]?[0]
        let isAbsent: Bool = absentNodes.contains(pod["spec"]?["nodeName"]?.string ?? "")
        return isAbsent && owner?["kind"]?.string == "StatefulSet" ? owner?["uid"]?.string : nil
      }
    }
    return Set(owners.compactMap(\.self))
  }

  /// Returns those that cannot restart, with the reason, by path.
  private func restart(_ found: [Workload], _ mark: String) async throws -> [String: String] {
    let patch: JSONValue = ["metadata": ["annotations": .object([Self.mark: .string(mark)])]]
    return try await clients.withAnyAPI { api in
      var left: [String: String] = [:]
      for workload in found {
        if let obstacle = workload.obstacle {
          left[workload.path] = "\(workload.title) (\(obstacle))"
        }
        // Its own annotation restarts nothing, but tells the next run when this one began.
        let isFixed = workload.obstacle != nil
        guard (isFixed ? workload.mark : workload.podMark) != mark else { continue }
        do {
          _ = try await api.merge(
            isFixed ? patch : ["spec": ["template": patch]],
            into: workload.path
          )
        } catch let failure as Failure where failure.status == 404 {
          // It was deleted in between.
        } catch let failure as Failure
          where failure.status != nil && failure.kind != .unauthenticated
        {
          left[workload.path] = "\(workload.title) (\(failure.why ?? failure.what))"
        }
      }
      return left
    }
  }

  /// Returns those that are not complete, by path, if they were `broken` before.
  private func awaitRollouts(
    of restarted: Set<String>,
    broken: Set<String>
  ) async throws -> [String: String] {
    var most = -1
    var poll = Poll(until: "all workloads have restarted", timeout: timeout, events)
    var stalled: [String: StalledDaemonSet] = [:]
    while true {
      let found = try await workloads().filter { restarted.contains($0.path) }
      var waiting: [Workload] = []
      for workload in found where workload.missing != nil {
        if try await !advance(workload, &stalled[workload.path, default: StalledDaemonSet()]) {
          waiting.append(workload)
        }
      }
      guard let first = waiting.first else { return [:] }
      // Crash loops come and go, so only the best result so far counts.
      let progress = found.reduce(found.count - waiting.count) { $0 + $1.updated }
      if progress > most {
        most = progress
        poll.extend()
      }
      guard try await poll.again(first.description, after: .seconds(2)) else {
        let stuck = waiting.filter { !broken.contains($0.path) }
        guard stuck.isEmpty else {
          throw Failure(
            .deadline,
            "\(stuck.count) workloads have not restarted, so their pods do not \(purpose.rawValue) yet",
            why: Self.list(stuck.map(\.description), by: "\n"),
            remedy: "repair them, then run the same command again (none made progress for "
              + "\(timeout.components.seconds) s; "
              + "\(MinimumTimeout.option(beyond: timeout)) waits longer)"
          )
        }
        return Dictionary(uniqueKeysWithValues: waiting.map { ($0.path, $0.description) })
      }
    }
  }

  /// Returns whether a DaemonSet waits only for the absent nodes.
  private func advance(_ workload: Workload, _ stalled: inout StalledDaemonSet) async throws -> Bool
  {
    guard !absentNodes.isEmpty, let path = workload.daemonPods else { return false }
    return try await clients.withAnyAPI { api in
      let pods = try await api.list(path) { pod -> (pod: NodePod, isNew: Bool)? in
        let metadata: JSONValue? = pod["metadata"]
        guard metadata?["ownerReferences"]?[0]?["uid"]?.string == workload.uid else { return nil }
        return (NodePod(pod), metadata?["annotations"]?[Self.mark]?.string == workload.podMark)
      }.compactMap(\.self).filter { !absentNodes.contains($0.pod.node) }
      return try await stalled.advance(pods, api)
    }
  }

  private func requireNewPods(_ mark: String, except stranded: Set<String>) async throws {
    let old = try await clients.withAnyAPI { api in
      try await api.list("/api/v1/pods") { pod in
        absentNodes.contains(pod["spec"]?["nodeName"]?.string ?? "")
          ? nil : OldPod(pod, mark, stranded)
      }.compactMap(\.self)
    }
    let others = old.filter { !$0.isReplaced }.map(\.title)
    if !others.isEmpty {
      await events(
        .note(
          "warning: nothing restarts these \(others.count) pods; if they use the API, restart them "
            + "yourself, because they do not \(purpose.rawValue) yet: "
            + Self.list(others, by: ", ")
        )
      )
    }
    let replaced = old.filter(\.isReplaced).map(\.title)
    guard replaced.isEmpty else {
      throw Failure(
        .step,
        "\(replaced.count) pods do not \(purpose.rawValue) yet, and would lose the API with the next "
          + "step",
        why: Self.list(replaced, by: "\n"),
        remedy:
          "delete them with `kubectl delete pod`, and their workloads start new ones; then run "
          + "the same command again: it continues, and restarts nothing twice"
      )
    }
  }

  private func workloads() async throws -> [Workload] {
    try await clients.withAnyAPI { api in
      var found: [Workload] = []
      for kind in ["Deployment", "DaemonSet", "StatefulSet"] {
        found += try await api.list("/apis/apps/v1/\(kind.lowercased())s") { Workload($0, kind) }
      }
      return found
    }
  }

  private static func list(_ items: some Sequence<String>, by separator: String) -> String {
    items.sorted().prefix(20).joined(separator: separator)
  }
}

/// A workload and its rollout.
private struct Workload: Sendable {
  let path: String
  let uid: String
  let title: String
  /// The annotation of itself, and that of its pods.
  let mark: String?
  let podMark: String?
  /// Why it does not replace all pods by itself.
  var obstacle: String?
  /// Why its rollout is not complete.
  let missing: String?
  /// How many pods have its newest version.
  let updated: Int
  /// For a DaemonSet, where its pods are listed.
  let daemonPods: String?

  var marks: [String] { [mark, podMark].compactMap(\.self) }
  var description: String { "\(title) (\(missing ?? "complete"))" }

  /// Reads an item of a list, which does not name its kind.
  init(_ object: JSONValue, _ kind: String) {
    let (metadata, spec) = (object["metadata"], object["spec"])
    let (namespace, name) = (metadata?["namespace"]?.string ?? "", metadata?["name"]?.string ?? "")
    path = "/apis/apps/v1/namespaces/\(namespace)/\(kind.lowercased())s/\(name)"
    title = TerminalText.escape(APIObject.title(kind: kind, name: name, namespace: namespace))
    uid = metadata?["uid"]?.string ?? ""
    daemonPods = kind == "DaemonSet" ? "/api/v1/namespaces/\(namespace)/pods" : nil
    mark = metadata?["annotations"]?[WorkloadRestart.mark]?.string
    podMark = spec?["template"]?["metadata"]?["annotations"]?[WorkloadRestart.mark]?.string
    let rollout = Rollout(object.merging(["kind": .string(kind)]))
    missing = rollout?.missing
    updated = rollout?.updated ?? 0
    let partition = spec?["updateStrategy"]?["rollingUpdate"]?["partition"]?.integer ?? 0
    obstacle =
      spec?["paused"]?.bool == true
      ? "paused" : rollout == nil ? "OnDelete" : partition > 0 ? "it has a partition" : nil
  }
}

/// A running pod that has started before the restart.
private struct OldPod: Sendable {
  let title: String
  /// Whether a workload starts another one if it is deleted.
  let isReplaced: Bool

  /// Returns nil for other pods.
  init?(_ pod: JSONValue, _ mark: String, _ stranded: Set<String>) {
    let metadata = pod["metadata"]
    guard pod["status"]?["phase"]?.string == "Running", metadata?["deletionTimestamp"] == nil,
      metadata?["annotations"]?[WorkloadRestart.mark]?.string != mark,
      metadata?["creationTimestamp"]?.string ?? "" < mark
    else { return nil }
    title = NodePod(pod).title
    let owner = (metadata?["ownerReferences"]?.array ?? [])
      .first { $0["controller"]?.bool == true }
    isReplaced =
      ["ReplicaSet", "DaemonSet", "StatefulSet"].contains(owner?["kind"]?.string)
      && !stranded.contains(owner?["uid"]?.string ?? "")
  }
}
