// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Engine
import Manifests
package import Values

/// Checks that nodes are found by their labels, as with `kubectl get nodes --selector`.
package enum LabelSelection {
  /// Returns a check for each of the labels that the spec gives each node.
  ///
  /// `list` returns all nodes of the API.
  package static func checks(
    of wanted: [(node: String, labels: [String: String])],
    retries: RetryWindow? = nil,
    _ list: () async throws -> [JSONValue]
  ) async throws -> [Check] {
    let labelled: Set<String> = Set(wanted.filter { !$0.labels.isEmpty }.map(\.node))
    guard !labelled.isEmpty else { return [] }
    var nodes: [String: NodeView]?
    let listing: Check = try await Check.run("node", "", retries: retries) {
      nodes = nil
      let all: [NodeView] = try await list().map(NodeView.init)
      nodes = Dictionary(all.map { ($0.name, $0) }) { $1 }
      guard all.contains(where: { labelled.contains($0.name) && !$0.isReady }) else { return "" }
      throw CheckFailure("", isTransient: true)
    }
    var counts: [String: Int] = [:]
    for node in (nodes ?? [:]).values {
      for (key, value) in node.labels { counts["\(key)=\(value)", default: 0] += 1 }
    }
    return wanted.flatMap { name, labels in
      labels.sorted(by: <).map { key, value in
        let count: Int = counts["\(key)=\(value)", default: 0]
        let (passed, detail): (Bool, String) =
          switch nodes?[name] {
          case _ where nodes == nil: (false, listing.detail)
          case let node? where node.label(key) == value:
            node.isReady
              ? (true, "Ready, one of \(count)") : (false, "NotReady: \(NodeStatus(node).reason)")
          default: (false, "is not among the \(count) nodes with that label")
          }
        return Check(
          area: "node",
          subject: "\(name) by label \(key)=\(value)",
          passed: passed,
          detail: detail
        )
      }
    }
  }
}
