// SPDX-License-Identifier: Apache-2.0

import Spec

/// Schedulers or controller managers run, but none of them is the leader.
enum LeaderMissing: Rule {
  static let name = "leader-missing"
  static let binaries = ["kube-controller-manager", "kube-scheduler"]

  static func findings(in evidence: Evidence) -> [Finding] {
    // Use the control planes' clocks, because a leader writes its own host's time into the lease.
    let times = evidence.hosts(with: .controlPlane).compactMap { $0.sample?.time }
    return binaries.compactMap { binary in
      guard let now = times.min(), let renewal = evidence.api.value?.leases[binary],
        now - renewal > 60
      else { return nil }
      return Finding(
        .broken,
        .leader(binary: binary),
        "no \(binary) is the leader",
        evidence: ["its lease was renewed \(now - renewal) s ago"],
        repair: Remedies.up + ", which restores its credentials",
        remedies: Remedies.logs(ofServer: binary, in: evidence)
      )
    }
  }
}
