// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// The pod of a DaemonSet on one node.
struct DaemonPod: Sendable {
  /// `NAMESPACE/NAME` of the DaemonSet.
  let owner: String
  /// Changes whenever the pod is replaced, or one of its containers starts.
  let start: String
  /// nil if it is ready.
  let problem: String?
  /// Whether the pod is ready, and not just between two crashes.
  let works: Bool

  /// Returns nil for a pod that does not belong to a DaemonSet.
  init?(_ object: PodView) {
    let pod: NodePod = NodePod(object)
    guard pod.controller?.kind == "DaemonSet" else { return nil }
    owner = pod.workload
    works = pod.works(at: .now())
    let starts: [String] = object.containerStatuses.map { $0.isRunning ? $0.started ?? "" : "" }
    start = Digest(of: ([pod.uid] + starts).joined(separator: " ")).short
    problem =
      pod.isReady && !pod.isLeaving
      ? nil : PodProblem(object)?.description ?? "\(pod.title) is not ready"
  }
}

extension KubernetesAPI {
  /// Returns the DaemonSet pods on a node by owner, preferring a ready pod if an owner has two.
  func daemonPods(on node: String) async throws -> [String: DaemonPod] {
    let path: String = "/api/v1/pods?fieldSelector=spec.nodeName%3D\(node.percentEncoded)"
    let pods: [DaemonPod] = try await list(path) { DaemonPod(PodView($0)) }.compactMap(\.self)
    return Dictionary(pods.map { ($0.owner, $0) }) { $0.problem == nil ? $0 : $1 }
  }

  /// Whether the DaemonSet `NAMESPACE/NAME` exists, and some node lacks its pod.
  func lacksPod(daemonSet: String) async throws -> Bool {
    let names: [String] = daemonSet.split(separator: "/").map { String($0) }
    guard names.count == 2 else { return false }
    return try await workload(.daemonSet, named: names[1], in: names[0])?.lacksPods == true
  }

  func bootID(of node: String) async throws -> String? {
    try await get("/api/v1/nodes/\(node.percentEncoded)").map(NodeView.init)?.bootID
  }
}
