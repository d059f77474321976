// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Components
import Facts
package import Planner
import Resources
import Spec
import Transport
import Values

/// Reads a cluster whose state directory is lost.
package struct RecoveryObserver: Sendable {
  private let stateReader: StateReader

  package init(_ stateReader: StateReader) { self.stateReader = stateReader }

  /// An observer with the `renew` intent, because this part of a recovery changes only
  /// certificates.
  private var observer: Observer { stateReader.observer(for: .renew) }
  private var cluster: ClusterSpec { stateReader.cluster }

  /// Returns the facts of the cluster's hosts, and their files in the order of the spec.
  package func hosts() async throws -> (ObservedState, [RecoverableFiles]) {
    var record: ObservedState.Record = try observer.records().record
    record.lacksKeys = false
    record.recovery = nil
    let answers = try await stateReader.probe.each()
    let probes = answers.compactMapValues { try? $0.get() }
      .filter { $1.facts.manifestCluster == cluster.name }
    var machines = ObservedState.Machines(
      facts: answers.compactMapValues { try? $0.get().facts },
      skipped: answers.failures()
    )
    var observedState: ObservedState = ObservedState(cluster, record: record).with(machines)
    let failures: [Failure] = cluster.hosts.compactMap { observedState.skipped[$0.name] }
    guard failures.allSatisfy(\.isSilence), !observedState.apiServers.isEmpty else {
      throw Failures(failures)
    }
    let foreign: [Failure] = MachineChecks.foreignHosts(observedState)
    guard foreign.isEmpty else { throw Failures(foreign) }
    machines.facts = probes.mapValues(\.facts)
    machines.manifests = try probes.mapValues { try Manifest.parse($0.manifest).entries }
    record.owner =
      record.owner ?? observedState.apiServers.compactMap { machines.facts[$0]?.clusterCA }.first
    observedState = observedState.with(record).with(machines)
    // Disable the check for outdated shared state, which the recovery operation handles itself.
    record.sharedVersion = .max
    for phase in [PreflightCheck.Phase.answers, .hosts] {
      try PreflightCheck.check(phase, of: observedState.with(record), for: .renew)
    }
    await stateReader.events(.phase("read the keys"))
    let files = try await stateReader.fleet.guarded(by: observedState).all(
      of: Array(probes.keys),
      read
    )
    return (observedState, cluster.hosts.compactMap { files[$0.name] })
  }

  @Sendable private func read(_ member: Fleet.Member) async throws -> RecoverableFiles {
    let result: ScriptResult = try await member.transport.run(
      script: RecoverableFiles.script(for: member.spec),
      deadline: .seconds(60),
      onLine: { _ in }
    )
    guard result.exitCode == 0 || member.spec.roles == [.worker] else {
      throw Failure(
        .step,
        host: member.spec.name,
        "cannot read its keys and certificates",
        why: result.standardError,
        remedy: Applier.continueRemedy
      )
    }
    return RecoverableFiles(of: member.spec, output: result.standardOutput)
  }

  /// Compares the servers with the keys that are now in the state directory.
  package func servers(of hosts: ObservedState) async throws -> (
    ObservedCluster, AccessRecoverySteps
  ) {
    let servers: ObservedState = hosts.with(facts: hosts.facts.filter { hosts.hasServer($0.key) })
    let (drafted, controlPlane) = try await SelfManagedControlPlane.read(
      .draft(.renew),
      after: servers,
      stateReader
    )
    let clients: ClusterClients = controlPlane.clients
    let etcd = try await EtcdObserver(
      cluster: cluster,
      state: stateReader.state,
      fleet: stateReader.fleet
    )
    .observe(drafted.facts, clients, stateReader.events)
    let states: [HostState] = try await observer.resources(in: .servers, drafted, controlPlane)
    let observedState: ObservedState = drafted.with(hosts: states)
    let objects = ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    return (
      ObservedCluster(observedState: observedState, objects: objects),
      try AccessRecoverySteps(observedState, etcd)
    )
  }

  /// Reads the Node objects, which are needed to rebuild parts of the record that hosts lack.
  package func nodes(_ found: ObservedCluster) async throws -> RunningCluster {
    var running = RunningCluster()
    running.nodes = try await found.clients.withAnyAPI { try await $0.nodes() }
      .map(RunningCluster.Node.init)
    return running
  }
}
