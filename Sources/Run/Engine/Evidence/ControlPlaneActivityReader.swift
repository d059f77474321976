// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
import Manifests
import Spec
import Values

/// Checks whether the API server, the controllers, the scheduler and the kubelets work.
///
/// It stores nothing in the cluster.
struct ControlPlaneActivityReader: Sendable {
  let api: KubernetesAPI
  let limit: Duration

  /// Creates a pod as a dry run, and returns the message of a server error, if any.
  ///
  /// A denial by an admission policy is not a fault, and returns nil.
  func podError() async throws -> String? {
    let support: Response<Bool> = try await Response(within: limit) {
      try await api.supportsDryRuns()
    }
    guard support.value == true else { return nil }
    let pod: JSONValue = [
      "apiVersion": "v1", "kind": "Pod", "metadata": ["generateName": "kubewright-status-"],
      "spec": [
        "securityContext": ["runAsNonRoot": true, "seccompProfile": ["type": "RuntimeDefault"]],
        "containers": [
          [
            "name": "main", "image": "registry.k8s.io/pause:3.10",
            "securityContext": [
              "allowPrivilegeEscalation": false, "capabilities": ["drop": ["ALL"]],
            ],
          ]
        ],
      ],
    ]
    // An unresponsive webhook may take 30 s, so the server must give up before this client does.
    let answer: Response<JSONValue> = try await Response(within: limit + .seconds(10)) {
      try await api.create(pod, in: "/api/v1/namespaces/default/pods?dryRun=All&timeout=8s")
    }
    guard case .failed(let failure) = answer, failure.isServerError else { return nil }
    return failure.why
  }

  /// Returns the Deployments, among the first 500, that the controller manager has not reconciled
  /// in time.
  func ignoredDeployments(at now: Timestamp) async throws -> [String] {
    let path: String = Workload.Kind.deployment.path()
    let list: [WorkloadView] = try await api.list(path, limit: 500, WorkloadView.init)
    let suspects: [WorkloadView] = list.filter { deployment in
      let edits: [String] = deployment.managedFields.compactMap { $0["time"]?.string }
      let times: [Timestamp?] = (edits + [deployment.created]).map(Timestamp.init(rfc3339:))
      return deployment.awaitsController && times.allSatisfy { WaitingPod.isOld($0, at: now) }
    }
    guard !suspects.isEmpty else { return [] }
    // Some edits, such as scaling, leave no timestamp and may be recent. Wait, then check again.
    try await Task.sleep(for: .seconds(2))
    return try await Array(suspects.prefix(8)).concurrentMap { suspect -> String? in
      let path: String = Workload(suspect, .deployment).path
      let again: WorkloadView? = try await api.get(path).map(WorkloadView.init)
      return again?.resourceVersion == suspect.resourceVersion ? suspect.qualifiedName : nil
    }.compactMap(\.self)
  }

  /// Returns the pods that wait only for the scheduler, or for one of `nodes`.
  func waitingPods(on nodes: Set<String>, at now: Timestamp) async throws -> [WaitingPod] {
    let pending: [WaitingPod] = try await pods(with: "status.phase=Pending").compactMap {
      WaitingPod($0, at: now)
    }
    let suspects: [String] = pending.compactMap(\.node).filter(nodes.contains).distinct
    let delayed: [[WaitingPod]] = try await Array(suspects.prefix(20)).concurrentMap(limit: 8) {
      name in
      async let node: JSONValue? = api.get("/api/v1/nodes/\(name.percentEncoded)")
      let pods: [PodView] = try await pods(with: "spec.nodeName=\(name)")
      let found = NodeView(try await node ?? .null)
      return pending.filter { $0.node == name && $0.isDelayed(by: found, with: pods, at: now) }
    }
    return pending.filter { $0.node == nil } + delayed.joined()
  }

  /// Lists the pods that match a field selector.
  private func pods(with field: String) async throws -> [PodView] {
    try await api.listCached("/api/v1/pods?fieldSelector=\(field.percentEncoded)").map(PodView.init)
  }
}
