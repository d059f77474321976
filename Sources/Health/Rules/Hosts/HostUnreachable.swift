// SPDX-License-Identifier: Apache-2.0

import Values

/// Kubewright cannot log in to a host.
enum HostUnreachable: Rule {
  static let name = "host-unreachable"

  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.hosts.compactMap { host in
      guard let failure = host.fault else { return nil }
      let works = host.node?.isReady == true
      let subject = Part.machine(host.name, what: "login")
      return Finding(
        .broken,
        subject,
        "does not answer",
        evidence: [
          failure.what, failure.why, works ? "its node was Ready at its last report" : nil,
        ].compactMap(\.self),
        explains: [.host(host.name)],
        remedies: [
          "start the machine, or repair its network; then run `kubewright up`", failure.remedy,
          "if it is lost, take it out of the spec or put another in its place, and run `kubewright up`",
        ]
      )
    }
  }
}
