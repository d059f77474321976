// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Engine
import Manifests
package import Values

/// Checks that a node is found by its labels, as with `kubectl get nodes --selector`.
package enum LabelSelection {
  /// Returns a check for each of the labels that the spec gives the host.
  ///
  /// `list` returns the objects at a path of the API.
  package static func checks(
    node: String,
    labels: [String: String],
    retries: RetryWindow? = nil,
    _ list: (String) async throws -> [JSONValue]
  ) async throws -> [Check] {
    var checks: [Check] = []
    for (key, value) in labels.sorted(by: { $0.key < $1.key }) {
      checks.append(
        try await Check.run("node", "\(node) by label \(key)=\(value)", retries: retries) {
          let nodes = try await list(
            "/api/v1/nodes?labelSelector=" + "\(key)=\(value)".percentEncoded
          ).map { NodeStatus(NodeView($0)) }
          guard let found = nodes.first(where: { $0.name == node }) else {
            throw CheckFailure("is not among the \(nodes.count) nodes with that label")
          }
          guard found.ready else {
            throw CheckFailure("NotReady: \(found.reason)", isTransient: true)
          }
          return "Ready, one of \(nodes.count)"
        }
      )
    }
    return checks
  }
}
