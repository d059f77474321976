// SPDX-License-Identifier: Apache-2.0

/// A node is Ready, but does not remove deleted pods, so StatefulSets do not replace them.
enum PodsNotEnding: HostRule {
  static let name: String = "pods-not-ending"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let pods = evidence.api.value?.overduePods[host.nodeName] else { return [] }
    var finding: Finding = Finding(
      .broken,
      .machine(host.name, what: name),
      "has not ended the pod \(pods.brief) long after its grace period",
      log: "kubelet.service",
      remedies: [
        "run `kubewright reboot \(host.name)`, which moves the other pods first",
        Remedies.log(of: "kubelet", on: host.name),
      ]
    )
    finding.cause = .pods(host.name)
    return [finding]
  }
}
