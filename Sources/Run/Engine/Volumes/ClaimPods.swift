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

  /// Returns what the pods lack to work again after `before` have ended; nil if they work.
  package static func complaint(about pods: [PodView], after before: [PodView]) -> String? {
    if pods.isEmpty, before.contains(where: { $0.controller?.kind != "Job" }) {
      return "no pod uses the claim yet"
    }
    return pods.first { !$0.isReady || $0.isTerminating }.map {
      TerminalText.escape("the pod \($0.qualifiedName) is not Ready")
    }
  }
}
