// SPDX-License-Identifier: Apache-2.0

import Spec

/// A node is Ready, but its runtime or its pod network cannot set up pods.
enum SandboxFails: HostRule {
  static let name = "sandbox-fails"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let errors = host.node?.sandboxErrors ?? [:]
    guard let (namespace, why) = errors.min(by: { $0.key < $1.key }) else { return [] }
    // The pods of one application may ask for something impossible.
    let isNode =
      errors.count > 1 || namespace == "kube-system" || namespace.hasPrefix("kubewright-verify-")
    return [
      Finding(
        isNode ? .broken : .advice,
        .pods(host.name),
        isNode ? "cannot start new pods" : "cannot start a pod of the namespace \(namespace)",
        evidence: [why],
        remedies: [
          isNode ? nil : "`kubewright verify` shows whether other pods start there",
          Remedies.up + ", which restores plugins and images",
          Remedies.log(of: host.spec.runtime.engine.unit, on: host.name),
        ]
      )
    ]
  }
}
