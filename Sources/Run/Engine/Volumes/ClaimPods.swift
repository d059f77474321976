// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Manifests
import Values

/// The pods that use some claims of one namespace.
package struct ClaimPods: Sendable {
  private let clients: ClusterClients
  private let namespace: String
  private let claims: Set<String>

  package init(of claims: [String], in namespace: String, _ clients: ClusterClients) {
    self.claims = Set(claims)
    self.namespace = namespace
    self.clients = clients
  }

  private var path: String { "/api/v1/namespaces/\(namespace.percentEncoded)/pods" }

  /// Returns those that have not finished.
  package func read() async throws -> [PodView] {
    try await clients.withAnyAPI { api in
      try await api.skim(path) { object -> PodView? in
        let pod = PodView(object)
        return !pod.isFinished && !claims.isDisjoint(with: pod.claims) ? pod : nil
      }
    }.compactMap(\.self)
  }

  /// Deletes those on other nodes than `node`, and returns the ones that have yet to end.
  ///
  /// A node that is not Ready would never confirm that, so its pods go at once.
  package func remove(exceptOn node: String?) async throws -> [PodView] {
    var left: [PodView] = []
    for pod in try await read() {
      guard let own = pod.node, own != node else { continue }
      let isRunning: Bool = try await clients.withAnyAPI { api in
        let host: JSONValue? = try await api.get("/api/v1/nodes/\(own.percentEncoded)")
        guard host.map(NodeView.init)?.isReady == true else {
          try await DrainAPI(api).deleteAtOnce(NodePod(pod))
          return false
        }
        if !pod.isTerminating { try await api.delete("\(path)/\(pod.name.percentEncoded)") }
        return true
      }
      if isRunning { left.append(pod) }
    }
    return left
  }

  /// Deletes those among `pods` that a controller replaces, so that none waits in a crash loop.
  package func renew(_ pods: [PodView]) async throws {
    for pod in pods where pod.controller != nil {
      try await clients.withAnyAPI { try await $0.delete("\(path)/\(pod.name.percentEncoded)") }
    }
  }

  /// Returns what the pods lack to work again after `before` were stopped; nil if they do.
  package static func complaint(about pods: [PodView], after before: [PodView]) -> String? {
    func runs(_ pod: PodView) -> [String?] { pod.containerStatuses.map(\.id) }
    if pods.isEmpty, before.contains(where: { $0.controller?.kind != "Job" }) {
      return "no pod uses the claim yet"
    }
    // The API shows a container that was ended as Ready, until its kubelet has noticed.
    let waiting: [PodView] = pods.filter { pod in
      !pod.isReady || pod.isTerminating
        || before.contains { $0.uid == pod.uid && $0.isReady && runs($0) == runs(pod) }
    }
    return waiting.first.map { TerminalText.escape("the pod \($0.qualifiedName) is not Ready") }
  }
}
