// SPDX-License-Identifier: Apache-2.0

/// A deleted Node stays, so that Kubernetes does not replace the pods of its StatefulSets.
enum NodeStuck: Rule {
  static let name: String = "node-stuck"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.stuckNodes ?? []).map { node in
      Finding(
        .advice,
        .object(title: "node/\(node.name)"),
        "the node \(node.name) was deleted, but finalizers keep it",
        evidence: node.finalizers,
        remedies: [
          "start the controller that these finalizers wait for",
          "remove the finalizers from the node; this skips their cleanup",
        ]
      )
    }
  }
}
