// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Values

/// A workload whose controller cannot create its pods, so that only an event has the reason.
struct RejectedPods: Sendable {
  /// For a ReplicaSet, its Deployment.
  let workload: APIObject
  /// The API server's answer to the controller.
  let message: String

  private static let groups = [
    "ReplicaSet": "apps", "StatefulSet": "apps", "DaemonSet": "apps", "Job": "batch",
  ]

  /// Returns the affected workloads of a namespace; none if the API does not report them.
  static func all(in namespace: String, _ api: KubernetesAPI) async -> [Self] {
    let place = "namespaces/\(namespace)"
    let list: String = "/api/v1/\(place)/events?fieldSelector=reason%3DFailedCreate"
    let events: [EventView]? = try? await api.list(list, EventView.init)
    var seen: Set<String> = []
    var found: [Self] = []
    for event in (events ?? []).sorted(by: { $0.lastSeen < $1.lastSeen }).reversed() {
      let subject: ObjectReference = event.subject
      guard let group = groups[subject.kind], seen.insert(subject.uid).inserted else { continue }
      let plural: String = subject.kind.lowercased() + "s"
      let path = "/apis/\(group)/v1/\(place)/\(plural)/\(subject.name.percentEncoded)"
      // An event stays for an hour after its cause is gone.
      guard let live = try? await api.get(path).map(WorkloadView.init), live.uid == subject.uid,
        lacksPods(live)
      else { continue }
      let object = APIObject(live.json, reason: "")
      let deployment: String? = live.controller.flatMap { $0.kind == "Deployment" ? $0.name : nil }
      let workload =
        object.owners.first { $0.kind == "Deployment" && $0.name == deployment } ?? object
      found.append(Self(workload: workload, message: event.message))
    }
    return found
  }

  private static func lacksPods(_ object: WorkloadView) -> Bool {
    Workload(object)?.lacksPods
      ?? ["active", "succeeded", "failed"].allSatisfy { object.count($0) == 0 }
  }

  /// Returns the workload and the reason, redacting the pod's `secrets`, which a webhook may quote.
  func description(hiding secrets: [Sensitive]) -> String {
    TerminalText.escape(
      "\(workload.title) cannot create pods: \(Redactor(secrets).redact(message))"
    )
  }

  /// Returns advice on how to get the pods admitted.
  ///
  /// A workload that is not in `objects` is assumed to come from an operator that a chart
  /// installed.
  func remedy(among objects: [APIObject]) -> String {
    guard message.contains("violates PodSecurity") else {
      return "fix the cause; Kubernetes then tries again by itself"
    }
    return ServerWarnings.podSecurityRemedy(
      in: workload.namespace ?? "default",
      isFromChart: !objects.contains { $0.identity == workload.identity && $0.release.isEmpty }
    )
  }
}
