// SPDX-License-Identifier: Apache-2.0

import Spec

/// A node is Ready, but its runtime or its pod network cannot set up pods.
enum SandboxFails: HostRule {
  static let name = "sandbox-fails"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let pods: [StuckPod] = (host.node?.stuckPods ?? []).filter(\.lacksSandbox)
    let pod: StuckPod? = pods.first(where: \.isPlain) ?? pods.first
    let loss: String? = sample.probes.lostImage.map {
      "the image \($0) is gone, and no pod starts unless the host can pull it"
    }
    guard pod != nil || loss != nil else { return [] }
    let namespace: String = pod?.namespace ?? ""
    // The node is not blamed if only one application's pods fail, which may request something
    // impossible.
    let isNode: Bool =
      loss != nil || pod?.isPlain == true || pods.contains { $0.namespace != namespace }
      || namespace == "kube-system" || namespace.hasPrefix("kubewright-verify-")
    return [
      Finding(
        isNode ? .broken : .advice,
        .pods(host.name),
        isNode ? "cannot start new pods" : "cannot start a pod in the namespace \(namespace)",
        evidence: [loss, pod?.message].compactMap(\.self),
        repair: isNode ? Remedies.up + ", which restores plugins, images and settings" : nil,
        remedies: [
          isNode ? nil : "`kubewright verify` shows whether other pods start there",
          Remedies.log(of: host.spec.runtime.engine.unit, on: host.name),
        ]
      )
    ]
  }
}
