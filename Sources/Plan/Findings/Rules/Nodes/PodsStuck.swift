// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A kubelet fails at the same step, such as an image pull or a volume mount, for several
/// workloads.
enum PodsStuck: HostRule {
  static let name: String = "pods-stuck"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let pods: [StuckPod] = (host.node?.stuckPods ?? []).filter { !$0.lacksSandbox }
    return pods.map(\.reason).distinct.compactMap { reason -> Finding? in
      let same: [StuckPod] = pods.filter { $0.reason == reason }
      let owners: [String] = same.map { "\($0.namespace)/\($0.owner)" }.distinct.sorted()
      guard owners.count > 1 else { return nil }
      return Finding(
        .advice,
        .pods(host.name),
        "cannot start the pods of \(owners.brief)",
        evidence: Array(same.map(\.message).distinct.prefix(2)),
        remedies: [
          "`kubewright verify` shows whether other pods start there",
          Remedies.log(of: "kubelet", on: host.name),
        ]
      )
    }
  }
}
