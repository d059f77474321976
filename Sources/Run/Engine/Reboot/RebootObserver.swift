// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
package import Planner
import Resources
import Spec
import Values

/// Reads what a reboot needs to know.
///
/// It compares nothing with the spec, and changes nothing.
package struct RebootObserver: Sendable {
  private let surveyor: Surveyor
  private let request: RebootRequest

  package init(_ surveyor: Surveyor, _ request: RebootRequest) {
    (self.surveyor, self.request) = (surveyor, request)
  }

  /// First waits for the hosts that an interrupted run has told to reboot.
  package func observe(timeout: Duration) async throws -> Observed {
    let (cluster, state, fleet) = (surveyor.cluster, surveyor.state, surveyor.fleet)
    var survey = try surveyor.observer(for: .reboot).records()
    survey.rebootRecord = try state.read().reboot
    let clients = try await cluster.controlPlaneType.init(.recorded, &survey, surveyor).clients
    let booting = survey.rebootRecord?.continued(by: request)?.boots ?? [:]
    try await Rebooter(
      survey: survey,
      fleet: fleet,
      state: state,
      timeout: timeout,
      events: surveyor.events
    ).awaitAnswers(of: Array(booting.keys))
    try await addHosts(to: &survey)
    try Refusal.check(.answers, of: survey, for: .reboot)
    try Refusal.check(.keys, of: survey, for: .reboot)
    let etcd = try await EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(survey.facts, clients, surveyor.events)
    (survey.etcdMembers, survey.etcdLeader) = (etcd.members, etcd.leader)
    try await Consequences(clients: clients).addNodes(to: &survey)
    let drained = Planner.drainedNodes(request, survey)
    let moves = try await unlessDown {
      try await clients.podMoves(of: drained, ending: [], to: [], isReboot: true)
    }
    survey.warnings = moves?.warnings ?? []
    return Observed(
      survey: survey,
      objects: ObjectPlanner(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  private func addHosts(to survey: inout Survey) async throws {
    let recorded = try surveyor.state.facts()
    for (host, answer) in try await surveyor.probe.each() {
      switch answer {
      case .failure(let failure): survey.skipped[host] = failure
      case .success(var probe):
        // Only the recorded facts have the name that EC2 gives the instance's node.
        if let known = recorded[host]?.instance, known.id == probe.facts.instance?.id {
          probe.facts.instance = known
        }
        survey.facts[host] = probe.facts
        survey.manifests[host] = try Manifest.parse(probe.manifest).entries
      }
    }
  }
}
