// SPDX-License-Identifier: Apache-2.0

package import Values

extension [APIEvidence.Webhook] {
  /// The resources that a restore and new kubelets write before any pod can start.
  private static let written: Set<String> = [
    "*", "nodes", "leases", "csinodes", "clusterroles", "clusterrolebindings", "roles",
    "rolebindings", "configmaps", "deployments",
  ]

  /// Names the webhooks that can keep a restored cluster from starting; nil if none can.
  ///
  /// All candidates are named, because restored Endpoints do not show which webhooks still have a
  /// pod.
  package func restoreBlocker(_ kind: Failure.Kind) -> Failure? {
    let hooks: Self = filter { hook in
      hook.resources.contains { Self.written.contains(String($0.prefix { $0 != "/" })) }
    }
    guard !hooks.isEmpty else { return nil }
    let names: String = TerminalText.escape(hooks.map(\.name).joined(separator: ", "))
    let objects: String = TerminalText.escape(Shell.command(hooks.map(\.configuration).distinct))
    return Failure(
      kind,
      "these webhooks may block the cluster from starting: \(names)",
      why: "the API rejects writes if they do not respond, and their pods may need those writes",
      remedy: """
        if their pods are gone, run `kubectl get -o yaml \(objects) >webhooks.yaml && kubectl \
        delete -f webhooks.yaml`, and repeat the restore without --again; their rules are not \
        enforced until you run `kubectl create -f webhooks.yaml`
        """
    )
  }
}
