// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// The progress of `state recover`.
package enum RecoveryPhase: String, Sendable, Codable {
  /// The state directory may lack keys and pod subnets, and the servers may reject the operator.
  case lockedOut
  /// Hosts and pods start trusting the new CAs. All other commands work from here on.
  case trusting
  /// Hosts get certificates signed by the new CAs.
  case signing
  /// Hosts stop trusting the lost CAs.
  case distrusting
}

/// The rules for plans while new CAs replace lost ones.
enum RecoveryRules {
  /// The objects that have a certificate or a CA.
  private static let objects: [String] = [
    "secret/metrics-server -n kube-system", "apiservice/v1beta1.metrics.k8s.io",
  ]

  /// Returns the warnings for an `up` between two runs of a recovery.
  static func warnings(_ observedState: ObservedState) -> [String] {
    guard observedState.recovery != nil else { return [] }
    let losesCopies: Bool =
      observedState.cluster.etcd.snapshots.copy == nil
      && observedState.hosts.flatMap(\.changes).contains {
        $0.action == .remove && $0.id.name == EtcdSnapshots.copyScript
      }
    return [
      "changes of CAs and certificates belong to the unfinished recovery; the lost certificates "
        + "may work until you run `kubewright state recover` again"
    ]
      + (losesCopies
        ? [
          """
          the spec lacks etcd.snapshots.copy, so the copies will stop; members have it in \
          /etc/etcd/copy-*
          """
        ] : [])
  }

  /// Returns an error if the endpoint's name is missing from an API server certificate that a lost
  /// CA signed.
  ///
  /// Working nodes would reject that certificate. A server that listens but does not list the nodes
  /// may only be busy, so all nodes then count as Ready.
  static func endpointFaults(_ observedState: ObservedState) -> [Failure] {
    let users: Set<String> = Set(observedState.workers).subtracting(observedState.apiServers)
    let listed: [String]? = observedState.running?.nodes?.filter(\.isReady).map(\.name)
    let listens: Bool = observedState.apiServers.contains { host in
      observedState.facts[host]?.listening.contains { $0.binary == APIServer.name } == true
    }
    guard let name = observedState.cluster.controlPlane.endpoint?.host.lowercased(),
      !users.isDisjoint(with: listed ?? (listens ? observedState.workers : []))
    else { return [] }
    let fitting: [String] = [IPAddress(name)?.description ?? name, "*\(name.drop { $0 != "." })"]
    let servers: [String] = observedState.apiHost.map { [$0.name] } ?? observedState.apiServers
    let lacking: [String] = servers.filter { host in
      observedState.keys?.borrowedNames[host]?.contains { fitting.contains($0.lowercased()) }
        == false
    }
    guard !lacking.isEmpty else { return [] }
    return [
      Failure(
        .preflight,
        """
        workers would lose API access, because its certificate on \(NameList.of(lacking)) lacks \
        \(name)
        """,
        why: "a lost CA has signed it, so it gets no new name until the recovery ends",
        remedy: "set controlPlane.endpoint to its previous value, or to a control plane's nodeIP, "
          + "and finish `kubewright state recover`; then change the endpoint"
      )
    ]
  }

  /// Checks that the plan changes only credentials, because the user's copy of the spec may be
  /// outdated.
  static func requireOnlyCredentials(_ observedState: ObservedState, _ plan: ClusterPlan) throws {
    var others: [String] = plan.stages.flatMap(\.objects)
      .filter { $0.action != .update || !objects.contains($0.name) }
      .map { "\($0.action.rawValue) \($0.name)" }
    for host in observedState.hosts {
      let credentials: Set<ResourceID> = Renewal.credentials(of: host)
      others += host.changes.filter { change in
        ![.start, .restart, .reload].contains(change.action) && !credentials.contains(change.id)
          && (change.action == .remove || !ServerTrust.isAuthority(change.id))
          && (change.action != .update
            || !MaintenanceService.isKeyFromState(change.id, in: observedState.cluster)
              && !Offsite.isKeyFromState(change.id))
      }.map { "\(host.host): \($0.action.rawValue) \($0.id)" }
    }
    others += plan.leaving.map { "remove the host \($0.host)" }
    others += plan.later.map { "upgrade to \($0.kubernetes)" }
    guard !others.isEmpty else { return }
    let more: [String] = others.count > 10 ? ["and \(others.count - 10) more"] : []
    throw Failure(
      .state,
      "you have access to \(observedState.cluster.name) again, but it does not match this spec",
      why: (others.prefix(10).map { TerminalText.escape($0) } + more).joined(separator: "\n"),
      remedy: "see `kubewright plan`, and correct the spec or apply it with `kubewright up`; then "
        + "run `kubewright state recover` again. Until then, the lost certificates still work"
    )
  }

  /// Returns `steps` without the waits that could never succeed during a recovery.
  ///
  /// Rollouts are not awaited, because pods may first need a restart. Quorum is not awaited if a
  /// restart is bound to lose it, because members must restart to load a new CA.
  static func withoutEndlessWaits(_ steps: [Step], _ observedState: ObservedState) -> [Step] {
    let members: [String] = observedState.names(with: .etcd)
    let pauses: Bool = observedState.outage.quorumFault(to: "restart etcd", members: members) != nil
    return steps.filter { step in
      if case .etcd(let wait) = step.action, wait.action == .awaitQuorum { return !pauses }
      return step.action != .wait(.rolledOut)
    }
  }
}
