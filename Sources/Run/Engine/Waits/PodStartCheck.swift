// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Manifests
import Spec
import Values

/// Starts a pod on a rebuilt node, because a node can be Ready and still start none.
struct PodStartCheck {
  let healthCheck: HealthCheck

  private static let collection: String = "/api/v1/namespaces/kube-system/pods"

  /// Waits until the pod has started, and deletes it.
  /// - Throws: `Failure` (`deadline`) with the pod's problem.
  func pass(on host: String) async throws {
    let node: String = healthCheck.nodeName(of: host)
    let name: String = "kubewright-probe-\(node)"
    let path: String = "\(Self.collection)/\(name)"
    let what: String = "a pod starts on \(host)"
    var isCreated: Bool = false
    var refusal: String?
    let loop = WorkloadWait(
      timeout: healthCheck.timeout,
      events: healthCheck.events,
      followsOption: false
    )
    let stall: WorkloadWait.Stall? = try await loop.stall(until: what) {
      var problem: String?
      try await healthCheck.clients.withAnyAPI { api in
        if !isCreated {
          // The user, or a later step of this run, may have yet to install a pod network.
          if !healthCheck.clients.cluster.manages(.podNetwork),
            try await api.node(node)?.lacksNetwork == true
          {
            refusal = "the node has no pod network"
            return
          }
          do {
            // The pod of an interrupted run has the status from before this rebuild.
            try await api.delete(path)
            try await api.create(pod(named: name, on: node), in: Self.collection)
            isCreated = true
          } catch let failure as Failure where [400, 403, 422].contains(failure.status ?? 0) {
            refusal = failure.why
            return
          }
        }
        let found: PodView? = try await api.get(path).map(PodView.init)
        isCreated = found != nil
        if found?.status["reason"] == "OutOfpods" {
          refusal = "the node has reached its limit of pods"
        } else if !Self.hasStarted(found) {
          problem =
            found.flatMap(PodProblem.init)?.description ?? found?.message
            ?? "\(name) has not started"
        }
      }
      let lag: PendingCondition? = problem.map {
        PendingCondition(name: "", text: TerminalText.escape($0))
      }
      return WorkloadWait.PollResult(lags: lag.map { [$0] } ?? [])
    }
    if isCreated { try? await healthCheck.clients.withAnyAPI { try await $0.delete(path) } }
    if let stall {
      throw Failure(
        .deadline,
        host: host,
        "starts no pod after its rebuild",
        why: stall.failure.why,
        remedy: "see `kubewright status`; the cause is outside the state that a rebuild discards"
      )
    }
    guard let refusal else { return await healthCheck.events(.healthCheckPassed(what)) }
    await healthCheck.events(
      .note("warning: cannot check that \(what): \(TerminalText.escape(refusal))")
    )
  }

  /// Whether the pod runs; if the node has another pause image, its sandbox and address are enough.
  private static func hasStarted(_ pod: PodView?) -> Bool {
    let reason: String? = pod?.containerStatuses.first?.wait?.reason
    return pod?.phase == .running || reason == "ErrImageNeverPull" && pod?.address != nil
  }

  /// Returns a pod that needs no registry, and that the Pod Security level `restricted` admits.
  private func pod(named name: String, on node: String) -> JSONValue {
    let minor: Minor = healthCheck.clients.cluster.kubernetes.version.minor
    let image: String = Catalog.standard.fact(.pauseImage, at: minor)
    let container: JSONValue = [
      "name": "main", "image": .string(image), "imagePullPolicy": "Never",
      "securityContext": ["allowPrivilegeEscalation": false, "capabilities": ["drop": ["ALL"]]],
    ]
    let security: JSONValue = [
      "runAsNonRoot": true, "runAsUser": 65535, "seccompProfile": ["type": "RuntimeDefault"],
    ]
    let spec: JSONValue = [
      "nodeName": .string(node), "containers": [container], "securityContext": security,
      "tolerations": [["operator": "Exists"]], "automountServiceAccountToken": false,
      "terminationGracePeriodSeconds": 0,
    ]
    return ["apiVersion": "v1", "kind": "Pod", "metadata": ["name": .string(name)], "spec": spec]
  }
}
