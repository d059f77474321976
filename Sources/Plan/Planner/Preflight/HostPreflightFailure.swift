// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
package import Values

/// The result of one of `up`'s preflight checks on a host of a running cluster, used in a
/// diagnosis.
///
/// It comes from `PreflightCheck.all` and `HostConflicts`, so a new check there is a finding too.
package struct HostPreflightFailure: Sendable {
  package enum Kind: Sendable {
    case address
    case space
    case breaking
    /// The cluster works, but `up` warns or refuses.
    case doubt
  }

  package let kind: Kind
  package let failure: Failure

  /// Returns the preflight problems in the facts of `observedState`; `recorded` has the facts of
  /// the last `up`.
  ///
  /// That run passed the checks. A check that also fails for its facts is therefore caused by a
  /// spec edit, and nothing is broken. The same holds for a conflict that does not occur with
  /// `agreed`, the spec of that run.
  package static func all(
    in observedState: ObservedState,
    recorded: [String: HostFacts],
    agreed: ClusterSpec? = nil
  ) throws -> [Self] {
    var present = observedState.facts
    var past = observedState.facts
    for (name, var facts) in observedState.facts {
      // The clock check is disabled here, because the diagnosis compares the hosts' clocks itself.
      facts.clockSkewSeconds = 0
      // The host probe does not query AWS, so use the recorded instance details.
      facts.instance = recorded[name]?.instance
      facts.managedInstance = recorded[name]?.managedInstance
      var previous: HostFacts = recorded[name] ?? facts
      // `up` needs more free flash than a running cluster, so a shortage must not count as
      // breaking.
      previous.flash = facts.flash
      let isKnown: Bool = recorded[name] != nil || !observedState.cluster.isEKS
      (present[name], past[name]) = isKnown ? (facts, previous) : (nil, nil)
    }
    let now = observedState.with(facts: present)
    let before = observedState.with(facts: past)
    let earlier: Set<[String?]> = Set(try refusals(of: before).map { [$0.host, $0.what] })
    let hosts: [String: HostSpec] = Dictionary(observedState.cluster.hosts.map { ($0.name, $0) }) {
      $1
    }
    let refused: [Self] = try refusals(of: now).compactMap { failure -> Self? in
      guard let host = hosts[failure.host ?? ""], let facts = now.facts[host.name] else {
        return nil
      }
      if MachineChecks.addressFaults(of: host, facts: facts).contains(failure) {
        return Self(kind: .address, failure: failure)
      }
      guard facts.manifestCluster != nil else { return nil }
      if failure == MachineChecks.spaceFault(of: host, facts: facts) {
        return Self(kind: .space, failure: failure)
      }
      let isNew: Bool = !earlier.contains([failure.host, failure.what])
      return Self(kind: isNew ? .breaking : .doubt, failure: failure)
    }
    func conflicts(of cluster: ClusterSpec) -> [Self] {
      HostConflicts(cluster: cluster, facts: now.facts).standing
    }
    let applied: Set<[String?]>? = agreed.map {
      Set(conflicts(of: $0).map { [$0.failure.host, $0.failure.what] })
    }
    return refused
      + conflicts(of: now.cluster).map { found in
        let isOfEdit: Bool = applied?.contains([found.failure.host, found.failure.what]) == false
        return isOfEdit ? Self(kind: .doubt, failure: found.failure) : found
      }
  }

  /// Returns the failed preflight checks of the hosts.
  ///
  /// The other checks concern the state directory, which the diagnosis reports separately.
  private static func refusals(of observedState: ObservedState) throws -> [Failure] {
    try [PreflightCheck.Phase.answers, .hosts].flatMap {
      try PreflightCheck.failures($0, of: observedState, for: .up)
    }
    .filter { $0.kind == .preflight }
  }
}
