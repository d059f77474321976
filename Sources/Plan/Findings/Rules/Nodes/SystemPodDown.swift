// SPDX-License-Identifier: Apache-2.0

import Values

/// A system DaemonSet's pod on the host network fails, such as the agent of the pod network.
enum AgentDown: HostRule {
  static let name: String = "node-agent-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    host.podFaults(at: sample.time, cause: .node(host.name), of: \.isAgent)
  }
}

/// A system DaemonSet's pod on the pod network fails.
enum SystemPodDown: HostRule {
  static let name: String = "system-pod-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    host.podFaults(at: sample.time, cause: .pods(host.name)) { !$0.isAgent }
  }
}

extension HostEvidence {
  /// Ignores a pod that has had less than two minutes to start, unless the pod is failing.
  fileprivate func podFaults(at now: Int, cause: Subsystem, of chosen: (SystemPod) -> Bool)
    -> [Finding]
  {
    guard let node, node.isReady || node.lacksNetwork, node.pressures.isEmpty else { return [] }
    return node.systemPods.filter(chosen).compactMap { pod -> Finding? in
      guard pod.state == .failing || now - max(pod.since, node.since) > 120 else { return nil }
      var finding: Finding = Finding(
        pod.state == .creating ? .advice : .broken,
        .machine(name, what: pod.workload),
        "its pod of \(pod.workload) "
          + (pod.state == .creating ? "has not started" : "does not work"),
        evidence: [pod.problem.what],
        remedies: [pod.problem.remedy]
      )
      finding.cause = cause
      return finding
    }
  }
}
