// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// The steps that make etcd and the API accept certificates signed by new CAs.
///
/// The steps change no setting, because the spec could not yet be compared with the cluster.
package struct AccessRecoverySteps {
  private let observedState: ObservedState
  private let etcd: EtcdObservation
  private let stages: [PlannedStage]

  /// `observedState` has the resources of the scope `servers`.
  /// - Throws: `Failure` (`preflight`) if a working member would not receive the new CA.
  package init(_ observedState: ObservedState, _ etcd: EtcdObservation) throws {
    self.observedState = observedState
    self.etcd = etcd
    let hosts: [HostState] = observedState.hosts.map { host in
      // The spec may assign a role that is not installed on the host yet.
      let missing: [Stage] = host.desired.filter {
        $0.resource.id.kind == Unit.kind && host.observed[$0.resource.id]?.exists != true
      }.map(\.stage)
      return missing.reduce(Renewal.renewing(host)) { $0.without($1) }
    }
    stages = Planner.stages(hosts: hosts, objects: [:], leader: etcd.leader)
    let working: [EtcdMember] = etcd.members.filter { etcd.connected?.contains($0.id) == true }
    for host in observedState.cluster.hosts(with: .etcd)
    where observedState.skipped[host.name] != nil {
      guard working.contains(where: { $0.isOn(host) }) else { continue }
      throw Failure(
        .preflight,
        host: host.name,
        "its etcd member works, but would be cut off, because the host does not answer over SSH",
        remedy: Remedy("fix SSH access, or shut the host down; then \(.runAgain)")
      )
    }
    let others: [EtcdMember] = working.filter { member in
      !observedState.cluster.hosts(with: .etcd).contains(where: member.isOn)
    }
    guard others.isEmpty else {
      throw Failure(
        .preflight,
        "etcd has members that are not in the spec",
        why: TerminalText.escape(
          others.map { "\($0.name) at \($0.peerURLs.joined())" }.joined(separator: ", ")
        ),
        remedy: Remedy("\(.giveEtcdRole(others.map(\.name))) in the spec, then \(.runAgain)")
      )
    }
  }

  /// The members that can save a snapshot before the steps.
  package var healthyMembers: [String] { etcd.healthy.sorted() }

  private func plans(_ stage: Stage) -> [HostPlan] {
    stages.filter { $0.stage == stage }.flatMap(\.hosts)
  }

  /// Restarts the working servers one at a time.
  ///
  /// The next plan repairs the rest, unless no API would be left.
  @StepList package var steps: [Step] {
    let broken = Set<String>(observedState.names(with: .etcd)).subtracting(etcd.healthy)
    let needsBroken: Bool =
      etcd.healthy.isEmpty || observedState.apiServers.allSatisfy(broken.contains)
    for member in plans(.etcd) where !broken.contains(member.host) {
      change([member], in: .etcd, until: memberWorks([member.host]))
    }
    if needsBroken {
      // These members restart together: with expired certificates, they can connect to each other
      // only once they have new ones.
      let members: [HostPlan] = plans(.etcd).filter { broken.contains($0.host) }
      change(members, in: .etcd, until: memberWorks(members.map(\.host)))
    }
    for server in plans(.controlPlane) where needsBroken || !broken.contains(server.host) {
      change([server], in: .controlPlane, until: on([server.host], .wait(.apiReady)))
    }
  }

  /// Waits until the members on `hosts` are healthy, or only have a leader if etcd has an alarm.
  ///
  /// No member is healthy during an alarm, which only `up` can clear.
  @StepList private func memberWorks(_ hosts: [String]) -> [Step] {
    if etcd.isFull || etcd.isCorrupt { hosts.map { EtcdStep(.awaitLeader, [$0]) } }
    if !etcd.isFull, !etcd.isCorrupt { on(hosts, .wait(.etcdHealthy)) }
  }

  private func change(_ batch: [HostPlan], in stage: Stage, until waits: [Step]) -> [Step] {
    let hosts: [String] = batch.map(\.host)
    let begin: [Step] = on(hosts, .begin(changes: batch.flatMap(\.changes).count))
    return (begin + on(hosts, .change(batch)) + waits).within(stage)
  }
}
