// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
package import Values

/// The parts that do not match the spec after a run, because the run skipped them or found them
/// different at its end.
package struct RunLeftovers: Sendable {
  /// The failure of each skipped part, except for members of open groups that are gone.
  package var reasons: [String]
  /// The listed hosts that have no node.
  let absent: [String]
  /// The listed hosts that stay unchanged.
  let unchanged: [String]
  /// The `reasons` that are not about members of open groups.
  package var blockers: [String] = []
  /// Why each member was skipped, by name.
  package var members: [String: Failure] = [:]
  /// The skipped members that are not gone.
  var brokenMembers: [String] = []
  /// The failures of the hosts, by name.
  var failures: [String: Failure] = [:]
  var hasObjects = false
  /// The differences that the final comparison found.
  package var leftovers: [Failure] = []
  /// The claims whose data is missing after a restore.
  package var lostVolumes: [Failure] = []
  /// Whether one of the hosts answers, so that a diagnosis can say more.
  package var hasFailedHosts = false

  /// A one-line summary of what does not match the spec, and what to do; nil if everything matches.
  package var summary: String? {
    guard !lostVolumes.isEmpty else { return ofSpec }
    let claims: String = lostVolumes.count == 1 ? "1 claim" : "\(lostVolumes.count) claims"
    return "the data of \(claims) is missing, because the restore had no copy of it"
      + (ofSpec.map { "; \($0)" } ?? ": see above for what to do")
  }

  private var ofSpec: String? {
    guard hasObjects else {
      return ofHosts
        ?? (leftovers.isEmpty
          ? nil : "`kubewright status` shows what is left over until it is resolved")
    }
    return "the cluster cannot accept some objects now"
      + (ofHosts.map { ", and \($0)" } ?? ": fix the cause above and run `kubewright up` again")
  }

  private var ofHosts: String? {
    let parts = [
      (absent, "did not join the cluster"),
      (unchanged + brokenMembers, "did not get this run's changes"),
    ]
    .filter { !$0.0.isEmpty }.map { "\(NameList.of($0.0)) \($0.1)" }
    guard !parts.isEmpty else { return nil }
    let count: Int = absent.count + unchanged.count
    let other: String =
      count == 0
      ? "replace the machine" : "remove \(count == 1 ? "the host" : "the hosts") from the spec"
    return parts.joined(separator: ", and ")
      + ": fix the cause above and run `kubewright up` again, or \(other)"
  }
}

extension RunLeftovers {
  init(leftovers: [Failure]) {
    self.init(reasons: [], absent: [], unchanged: [], leftovers: leftovers)
  }

  init(_ observedState: ObservedState) {
    let listed: [String] = observedState.cluster.listedHosts.map(\.name)
      .filter { observedState.skipped[$0] != nil }
    let blockers: [Failure] =
      listed.compactMap { observedState.skipped[$0] } + observedState.skippedObjects
    self.init(
      reasons: blockers.map(\.description),
      absent: observedState.absent.intersection(listed).sorted(),
      unchanged: Set(listed).subtracting(observedState.absent).sorted(),
      blockers: blockers.map(\.description),
      failures: observedState.skipped,
      hasObjects: !observedState.skippedObjects.isEmpty,
      hasFailedHosts: observedState.skippedFaults.contains { $0.kind != .unreachable }
    )
    addMembers(skippedIn: observedState)
  }

  mutating func addMembers(skippedIn observedState: ObservedState) {
    for host in observedState.cluster.members {
      guard let failure = observedState.skipped[host.name] else { continue }
      members[host.name] = failure
      guard !host.kind.isGone(after: failure) else { continue }
      brokenMembers.append(host.name)
      reasons.append(failure.description)
    }
  }
}
