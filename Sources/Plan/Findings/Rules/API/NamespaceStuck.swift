// SPDX-License-Identifier: Apache-2.0

/// A namespace stays Terminating, so that nothing can be created in it.
enum NamespaceStuck: Rule {
  static let name = "namespace-stuck"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.stuckNamespaces ?? []).map { namespace in
      Finding(
        .advice,
        .discovery,
        "the namespace \(namespace.name) is stuck in Terminating",
        evidence: namespace.messages,
        remedies: [
          "start the controller that these finalizers wait for",
          "remove the finalizers from the remaining objects; this skips their cleanup",
        ]
      )
    }
  }
}
