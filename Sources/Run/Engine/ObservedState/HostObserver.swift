// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Planner
import Spec
import Values

/// Reads the state directory's records and the facts of the hosts, and checks them.
struct HostObserver: Sendable {
  let stateReader: StateReader
  let run: RunContext

  private var intent: Intent { run.intent }
  private var cluster: ClusterSpec { stateReader.cluster }
  private var state: StateDirectory { stateReader.state }

  func records() throws -> ObservedState {
    if intent.order != .removal { try cluster.requireAddresses() }
    let sharedVersion = try state.sharedVersion()
    let etcd = try state.etcd()
    let stored = try state.read()
    if intent.order != .removal { try stored.requireUnrevoked(cluster.hosts) }
    let record = ObservedState.Record(
      directory: state.path,
      lacksKeys: cluster.manages(.keys) && !state.hasAuthorities,
      sharedVersion: sharedVersion,
      isShared: try state.shared() != nil,
      etcd: etcd,
      owner: stateReader.owner,
      machines: stored.machines(at: cluster.hosts),
      changedWorkers: stored.changedWorkers,
      baselines: stored.baselines ?? [:],
      uncheckedServices: stored.uncheckedServices ?? [],
      reboot: stored.reboot,
      restore: stored.unfinishedRestore,
      recovery: stored.recovery
    )
    return ObservedState(cluster, record: record)
  }

  func hostsAndControlPlane() async throws -> (ObservedState, any ControlPlane) {
    // Probe only recorded addresses. A new one may belong to an unrelated machine, and SSH has not
    // verified its host key yet.
    let recorded = Set(((try? state.knownHosts()) ?? []).map(\.nodeIP))
    let hosts = cluster.hosts.filter { recorded.contains($0.nodeIP) }
    return try await DirectPortProbe.trying(hosts, apiPort: cluster.controlPlane.port) {
      () async throws -> (ObservedState, any ControlPlane) in
      try await cluster.controlPlaneType.read(.live(intent), after: checkedHosts(), stateReader)
    }
  }

  func checkedHosts() async throws -> ObservedState {
    var observedState = try records()
    var addresses: [String: IPAddress] = run.moved
    for known in try state.knownHosts()
    where cluster.hosts.contains(where: { $0.name == known.name && $0.nodeIP != known.nodeIP }) {
      addresses[known.name] = known.nodeIP
    }
    let answers = try await stateReader.probe.each(
      cluster.hosts.map(\.name).filter { run.failed[$0] == nil }
    )
    let probes = answers.compactMapValues { try? $0.get() }
    var machines = ObservedState.Machines(
      facts: probes.mapValues(\.facts),
      previousAddresses: addresses
    )
    try PreflightCheck.check(.answers, of: observedState.with(machines), for: intent)
    machines.skipped = try stateReader.probe.skipped(by: answers, for: intent).merging(run.failed) {
      $1
    }
    // A join changes no other member, and must not wait for those that have just left.
    if intent.reading != .newcomers {
      machines.skipped = try await stateReader.withWorkingMembers(machines.skipped)
    }
    for host in machines.skipped.keys { machines.facts[host] = nil }
    if !machines.skipped.isEmpty { machines.recordedFacts = try state.facts() }
    machines.instanceProblems = probes.compactMapValues(\.instanceProblem)
    observedState = observedState.with(machines)
    try PreflightCheck.check(.hosts, of: observedState, for: intent)
    if intent.reading != .credentials {
      try await stateReader.fleet.requireFreeVirtualIP(of: cluster, facts: observedState.facts)
    }
    let warnings: [String] =
      intent.appliesSpec
      ? try await stateReader.fleet.checkPorts(observedState)
        + cluster.newSourceWarnings(
          facts: observedState.facts,
          recorded: (try? state.facts()) ?? [:]
        ) : []
    for (host, probe) in probes where observedState.skipped[host] == nil {
      machines.manifests[host] = try probe.entries(of: host)
    }
    return observedState.with(machines).adding(warnings: warnings)
  }
}
