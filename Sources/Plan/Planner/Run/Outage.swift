// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The control planes and etcd members whose hosts are unreachable.
///
/// Their services count as stopped, although only SSH may be broken.
package struct Outage: Sendable {
  private var silent: [(host: HostSpec, failure: Failure)] = []

  package init() {}

  /// Selects the servers among the hosts that have `failures`.
  package init(_ cluster: ClusterSpec, _ failures: [String: Failure]) {
    silent = cluster.hosts.filter { $0.roles != [.worker] }.compactMap { host in
      failures[host.name].map { (host, $0) }
    }
  }

  package var hosts: [String] { silent.map(\.host.name) }
  package var isEmpty: Bool { silent.isEmpty }

  package func hosts(with role: Role) -> [String] {
    silent.filter { $0.host.roles.contains(role) }.map(\.host.name)
  }

  private var names: String { hosts.joined(separator: ", ") }

  private static let replacement: Remedy =
    "remove or replace its entry in the spec, and run `kubewright up`"

  /// Returns the reason for skipping a server, with instructions for replacing it.
  package static func leavingOut(_ failure: Failure) -> Failure {
    var failure = failure
    failure.remedy =
      "start the host; if it is permanently lost, \(replacement.text)"
      + (failure.remedy.map { "\n  if it runs: \($0)" } ?? "")
    return failure
  }

  /// Returns the error for an action that needs these hosts.
  ///
  /// `ifLost` is nil if `up` can replace them.
  package func refusal(to action: String, because reason: String, ifLost: Remedy? = nil) -> Failure
  {
    let causes = silent.map { host, failure in
      "\(host.name): \(failure.what)" + (failure.why.map { ": \($0)" } ?? "")
    }
    return Failure(
      .preflight,
      "cannot \(action) without \(names)",
      why: ([reason] + causes).joined(separator: "\n"),
      remedy: Remedy(
        "bring \(names) back; if a host is permanently lost, \(ifLost ?? Self.replacement)"
      )
    )
  }

  /// Returns the error for an action that stops one of `members`, unless etcd keeps its quorum.
  package func quorumFault(to action: String, members: [String]) -> Failure? {
    let left = members.count { !hosts.contains($0) } - 1
    guard members.contains(where: hosts.contains), !Quorum(of: members.count).isReached(by: left)
    else { return nil }
    return refusal(
      to: action,
      because: "etcd would lose its quorum: only \(left) of \(members.count) members would work"
    )
  }
}

extension Failure {
  /// Whether the host was unreachable or timed out, as opposed to returning an error.
  package var isSilence: Bool { kind == .unreachable || kind == .deadline }
}
