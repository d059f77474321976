// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The controller manager or the scheduler has a leader, which does not act on new objects.
enum ControllerIdle: Rule {
  static let name: String = "controller-idle"

  static func findings(in evidence: Evidence) -> [Finding] {
    let cases: [(binary: String, what: String, objects: [String]?)] = [
      ("kube-controller-manager", "act on the Deployment", evidence.api.value?.ignoredDeployments),
      ("kube-scheduler", "schedule the pod", evidence.api.value?.ignoredPods),
    ]
    return cases.compactMap { binary, what, objects -> Finding? in
      guard let objects, !objects.isEmpty else { return nil }
      let servers: [String] = evidence.hosts(with: .controlPlane).map(\.name)
      return Finding(
        .broken,
        .leader(binary: binary),
        "\(binary) does not \(what) \(objects.brief)",
        repair: Remedies.up + ", which restores its files",
        remedies: servers.map { "on \($0), run `systemctl restart \(binary)`" }
          + Remedies.logs(ofServer: binary, in: evidence)
      )
    }
  }
}
