// SPDX-License-Identifier: Apache-2.0

import Components
import Manifests
import Spec
import Values

/// A pod is marked as untrusted, but runs outside the sandboxes of its node.
enum PodNotSandboxed: Rule {
  static let name: String = "pod-not-sandboxed"

  static func findings(in evidence: Evidence) -> [Finding] {
    let running: [PodView] = (evidence.api.value?.untrustedPods ?? []).filter { !$0.isFinished }
    return evidence.hosts.compactMap { host -> Finding? in
      let exposed: [PodView] = running.filter {
        $0.node == host.nodeName
          && !UntrustedPods.isSandboxed($0, on: host.spec, in: evidence.cluster)
      }
      return exposed.isEmpty ? nil : finding(exposed, on: host, in: evidence.cluster)
    }
  }

  private static func finding(_ pods: [PodView], on host: HostEvidence, in cluster: ClusterSpec)
    -> Finding
  {
    let titles: [String] = pods.map(\.qualifiedName)
    let sandboxes: String = UntrustedPods.sandboxes(in: cluster).joined(separator: " or ")
    return Finding(
      .broken,
      .machine(host.name, what: name),
      "runs the untrusted pod \(titles.brief) outside its sandboxes",
      evidence: ["the node's runtime ignores the annotation \(UntrustedPods.annotation)"],
      remedies: [
        "delete the pod, and create it again with runtimeClassName: \(sandboxes)",
        "remove the annotation, if you trust the pod with the host's kernel",
      ]
    )
  }
}
