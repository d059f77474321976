// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
package import Planner
import Resources
import Spec
package import Values

/// Reads the state that is needed to plan a reboot.
///
/// It compares nothing with the spec, and changes nothing.
package struct RebootObserver: Sendable {
  private let stateReader: StateReader
  private let request: RebootRequest

  package init(_ stateReader: StateReader, _ request: RebootRequest) {
    self.stateReader = stateReader
    self.request = request
  }

  /// Reads the cluster, after waiting for any hosts that an interrupted run is still rebooting.
  ///
  /// The hosts in `failed` are skipped.
  package func observe(without failed: [String: Failure], timeout: Duration) async throws
    -> ObservedCluster
  {
    let cluster = stateReader.cluster
    let state = stateReader.state
    let fleet = stateReader.fleet
    var observedState = try stateReader.observer(for: .reboot).records()
    let controlPlane: any ControlPlane = try await stateReader.recordedControlPlane()
    let clients: ClusterClients = controlPlane.clients
    observedState = observedState.with(controlPlane.keys)
    let booting = observedState.rebootRecord?.continued(by: request)?.boots ?? [:]
    try await Rebooter(
      observedState: observedState,
      fleet: fleet,
      state: state,
      timeout: timeout,
      events: stateReader.events
    ).awaitAnswers(of: booting.keys.filter { failed[$0] == nil })
    observedState = observedState.with(try await machines(without: failed))
    try PreflightCheck.check(.answers, of: observedState, for: .reboot)
    try PreflightCheck.check(.keys, of: observedState, for: .reboot)
    let etcd = try await EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(observedState.facts, clients, stateReader.events)
    observedState = observedState.with(etcd).with(
      try await ImpactReader(clients: clients).nodes(of: cluster)
    )
    let drained = Planner.drainedNodes(request, observedState)
    let moves = try await unlessDown {
      try await clients.podMoves(of: drained, ending: [], to: [], isReboot: true)
    }
    observedState = observedState.adding(warnings: moves?.warnings ?? [])
    try await requireWayBack(for: Planner.rebootedNodes(request, observedState), clients)
    return ObservedCluster(
      observedState: observedState,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Fails if rebooting `nodes` would stop pods that cannot start again.
  ///
  /// The kubelet terminates its pods at shutdown. If they can run only on that node and it is
  /// cordoned, their replacements stay Pending.
  private func requireWayBack(for nodes: [String], _ clients: ClusterClients) async throws {
    let pods: [NodePod] =
      (try await unlessDown { try await clients.podsNeedingCordonedNodes() } ?? [])
      .filter { nodes.contains($0.node) && !stateReader.tolerated.contains($0.workload) }
    guard !pods.isEmpty else { return }
    let names: String = pods.map { TerminalText.escape($0.node) }.distinct.joined(separator: " ")
    throw Failure(
      .preflight,
      "these pods would stay down after the reboot: \(NameList.of(pods.map(\.title)))",
      why: "they can run only on their current node, and it is cordoned",
      remedy: "run `kubectl uncordon \(names)` first; to leave them down until then, add "
        + pods.map { PendingCondition(name: $0.workload, text: "") }.options
    )
  }

  private func machines(without failed: [String: Failure]) async throws -> ObservedState.Machines {
    var found = ObservedState.Machines(facts: [:], skipped: failed)
    let names: [String] = stateReader.cluster.without(failed.keys).hosts.map(\.name)
    let recorded = try stateReader.state.facts()
    for (host, answer) in try await stateReader.probe.each(names) {
      switch answer {
      case .failure(let failure): found.skipped[host] = failure
      case .success(var probe):
        // Only the recorded facts have the name that EC2 gives the instance's node.
        if let known = recorded[host]?.instance, known.id == probe.facts.instance?.id {
          probe.facts.instance = known
        }
        found.facts[host] = probe.facts
        found.manifests[host] = try probe.entries(of: host)
      }
    }
    found.skipped = try await stateReader.withWorkingMembers(found.skipped)
    return found
  }
}
