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
    let controlPlane: any ControlPlane = try await surveyor.recordedControlPlane()
    let clients: ClusterClients = controlPlane.clients
    survey = survey.with(controlPlane.keys)
    let booting = survey.rebootRecord?.continued(by: request)?.boots ?? [:]
    try await Rebooter(
      survey: survey,
      fleet: fleet,
      state: state,
      timeout: timeout,
      events: surveyor.events
    ).awaitAnswers(of: Array(booting.keys))
    survey = survey.with(try await machines())
    try Refusal.check(.answers, of: survey, for: .reboot)
    try Refusal.check(.keys, of: survey, for: .reboot)
    let etcd = try await EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(survey.facts, clients, surveyor.events)
    survey = survey.with(etcd).with(try await Consequences(clients: clients).nodes(of: cluster))
    let drained = Planner.drainedNodes(request, survey)
    let moves = try await unlessDown {
      try await clients.podMoves(of: drained, ending: [], to: [], isReboot: true)
    }
    survey = survey.adding(warnings: moves?.warnings ?? [])
    try await requireWayBack(for: Planner.rebootedNodes(request, survey), clients)
    return Observed(
      survey: survey,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// A kubelet ends its pods when its host shuts down, and a cordoned node takes no successors.
  private func requireWayBack(for nodes: [String], _ clients: ClusterClients) async throws {
    let pods: [NodePod] =
      (try await unlessDown { try await clients.podsNeedingCordonedNodes() } ?? [])
      .filter { nodes.contains($0.node) && !surveyor.tolerated.contains($0.workload) }
    guard !pods.isEmpty else { return }
    let names: String = pods.map { TerminalText.escape($0.node) }.distinct.joined(separator: " ")
    throw Failure(
      .preflight,
      "these pods would stay down after the reboot: \(ShortList.of(pods.map(\.title)))",
      why: "only their node fits them, and it is cordoned",
      remedy: "run `kubectl uncordon \(names)` first; to leave them down until then, add "
        + pods.map { Lag(name: $0.workload, text: "") }.options
    )
  }

  private func machines() async throws -> Survey.Machines {
    var found = Survey.Machines(facts: [:])
    let recorded = try surveyor.state.facts()
    for (host, answer) in try await surveyor.probe.each() {
      switch answer {
      case .failure(let failure): found.skipped[host] = failure
      case .success(var probe):
        // Only the recorded facts have the name that EC2 gives the instance's node.
        if let known = recorded[host]?.instance, known.id == probe.facts.instance?.id {
          probe.facts.instance = known
        }
        found.facts[host] = probe.facts
        found.manifests[host] = try Manifest.parse(probe.manifest).entries
      }
    }
    return found
  }
}
