// SPDX-License-Identifier: Apache-2.0

import Spec

/// Schedulers or controller managers run, but none of them works.
enum LeaderMissing: Rule {
  static let name = "leader-missing"
  static let programs = ["kube-controller-manager", "kube-scheduler"]

  static func findings(in evidence: Evidence) -> [Finding] {
    // Leaders write the time of their own hosts.
    let times = evidence.hosts(with: .controlPlane).compactMap { $0.sample?.time }
    return programs.compactMap { program in
      guard let now = times.min(), let renewal = evidence.api.value?.leases[program],
        now - renewal > 60
      else { return nil }
      return Finding(
        .broken,
        .leader(program: program),
        "no \(program) is the leader",
        evidence: ["its lease was renewed \(now - renewal) s ago"],
        repair: Remedies.up + ", which restores its credentials",
        remedies: [
          Remedies.log(of: program, on: "HOST")
        ]
      )
    }
  }
}
