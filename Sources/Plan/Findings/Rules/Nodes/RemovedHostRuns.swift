// SPDX-License-Identifier: Apache-2.0

/// A removed host whose machine runs with the cluster's keys.
package struct ReturnedHost: Sendable {
  package enum State: Sendable {
    /// Its kubelet cannot register.
    case blocked
    /// It has a Ready node, and `up` can reach it.
    case registered
    /// It has a Ready node, and the state directory no longer has its login.
    case forgotten
  }

  let name: String
  let state: State

  package init(_ name: String, _ state: State) {
    self.name = name
    self.state = state
  }
}

/// A host that was removed without being wiped has come back.
enum RemovedHostRuns: Rule {
  static let name: String = "removed-host-runs"

  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.returnedHosts.map { host -> Finding in
      let isBlocked: Bool = host.state == .blocked
      let removal: String =
        host.state == .forgotten
        ? "turn the machine off, and run \(Remedies.deletion(ofNode: host.name, in: evidence)) "
          + "and `kubewright up`"
        : "\(Remedies.up), which wipes it"
      return Finding(
        isBlocked ? .advice : .broken,
        .object(title: "node/\(host.name)"),
        "\(host.name) was removed, but "
          + (isBlocked ? "runs again with the cluster's keys" : "is a node again"),
        evidence: [
          isBlocked
            ? "it has no node, so it gets no pods and no Secrets"
            : "it gets pods and their Secrets, but other nodes have no route to its pods"
        ],
        remedies: [
          removal, "to use it again, add it to the spec",
          "if somebody else has the machine, run `kubewright revoke --host \(host.name)`",
        ]
      )
    }
  }
}
