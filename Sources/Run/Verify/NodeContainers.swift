// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Manifests
import Values

/// A container as in `crictl ps --all`, with data from the API.
package struct NodeContainer: Sendable, Equatable, Codable {
  package var node: String
  /// The first 13 digits of the runtime's ID; empty if the container does not exist yet.
  package var id: String
  package var image: String
  /// Its start time in RFC 3339; nil if it has not started.
  package var created: String?
  /// `Running`, `Exited`, or the reason why it waits: `ErrImagePull`.
  package var state: String
  package var name: String
  /// The number of restarts.
  package var attempt: Int
  package var namespace: String
  package var pod: String
  /// The pod's RuntimeClass; `default` for the runtime's default handler.
  package var handler: String

  package var isRunning: Bool { state == "Running" }

  /// Returns the containers of a Pod object, in the order in which they start.
  package static func all(of pod: PodView) -> [NodeContainer] {
    (pod.allStatuses + pod.ephemeralStatuses).map { container in
      let word: String =
        container.isRunning
        ? "Running" : container.exit != nil ? "Exited" : container.wait?.reason ?? "Waiting"
      return NodeContainer(
        node: pod.node ?? "",
        id: String((container.id?.split(separator: "/").last ?? "").prefix(13)),
        image: container.image,
        created: container.started,
        state: TerminalText.escape(word),
        name: container.name,
        attempt: container.restarts,
        namespace: pod.namespace,
        pod: pod.name,
        handler: pod.runtimeClass ?? "default"
      )
    }
  }
}

/// Lists and checks the containers of a node.
package enum NodeContainers {
  /// Returns the containers of `node`, sorted by namespace, pod and start.
  ///
  /// - Throws: `Failure` if the API does not answer.
  package static func of(_ node: String, _ api: KubernetesAPI) async throws -> [NodeContainer] {
    try await api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D\(node)", PodView.init)
      .sorted { $0.qualifiedName < $1.qualifiedName }.flatMap(NodeContainer.all)
  }

  /// Returns a heading and a row for each container, as in `crictl ps`.
  package static func rows(_ containers: [NodeContainer]) -> [[String]] {
    [["NODE", "CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD", "HANDLER"]]
      + containers.map {
        [
          $0.node, $0.id.isEmpty ? "-" : $0.id, $0.image, $0.created ?? "-", $0.state, $0.name,
          String($0.attempt), "\($0.namespace)/\($0.pod)", $0.handler,
        ]
      }
  }

  /// Checks that containers run on `node`.
  package static func check(
    node: String,
    _ list: () async throws -> [NodeContainer]
  ) async throws -> Check {
    try await Check.run("node", "containers on \(node)") {
      let containers = try await list()
      let running = containers.filter(\.isRunning)
      let others = containers.filter { !$0.isRunning && $0.state != "Exited" }
      let waiting = others.map { "\($0.name) \($0.state)" }.joined(separator: ", ")
      guard !running.isEmpty else {
        throw CheckFailure(waiting.isEmpty ? "none" : "none is running: \(waiting)")
      }
      let names = Set(running.map(\.name)).sorted().joined(separator: ", ")
      return "\(running.count) running: \(names)" + (waiting.isEmpty ? "" : "; \(waiting)")
    }
  }
}
