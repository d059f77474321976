// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Components
import Facts
package import Planner
import Resources
import Spec
import Transport
import Values

/// Reads a cluster whose state folder is lost.
package struct RecoveryObserver: Sendable {
  private let surveyor: Surveyor

  package init(_ surveyor: Surveyor) { self.surveyor = surveyor }

  /// Like a renewal, this part of a recovery changes only certificates.
  private var observer: Observer { surveyor.observer(for: .renew) }
  private var cluster: ClusterSpec { surveyor.cluster }

  /// Returns the facts of the cluster's hosts, and their files in the order of the spec.
  package func hosts() async throws -> (Survey, [SurvivingFiles]) {
    var record: Survey.Record = try observer.records().record
    (record.lacksKeys, record.recovery) = (false, nil)
    let answers = try await surveyor.probe.each()
    let probes = answers.compactMapValues { try? $0.get() }
      .filter { $1.facts.manifestCluster == cluster.name }
    var machines = Survey.Machines(
      facts: answers.compactMapValues { try? $0.get().facts },
      skipped: answers.failures()
    )
    var survey: Survey = Survey(cluster, record: record).with(machines)
    let failures: [Failure] = cluster.hosts.compactMap { survey.skipped[$0.name] }
    guard failures.allSatisfy(\.isSilence), !survey.apiServers.isEmpty else {
      throw Failures(failures)
    }
    let foreign: [Failure] = MachineChecks.foreignHosts(survey)
    guard foreign.isEmpty else { throw Failures(foreign) }
    machines.facts = probes.mapValues(\.facts)
    machines.manifests = try probes.mapValues { try Manifest.parse($0.manifest).entries }
    record.owner =
      record.owner ?? survey.apiServers.compactMap { machines.facts[$0]?.clusterCA }.first
    survey = survey.with(record).with(machines)
    // The operation decides about shared state.
    record.sharedVersion = .max
    for phase in [Refusal.Phase.answers, .hosts] {
      try Refusal.check(phase, of: survey.with(record), for: .renew)
    }
    await surveyor.events(.phase("read the keys"))
    let files = try await surveyor.fleet.guarded(by: survey).all(of: Array(probes.keys), read)
    return (survey, cluster.hosts.compactMap { files[$0.name] })
  }

  @Sendable private func read(_ member: Fleet.Member) async throws -> SurvivingFiles {
    let result: ScriptResult = try await member.transport.run(
      script: SurvivingFiles.script(for: member.spec),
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
    return SurvivingFiles(of: member.spec, output: result.standardOutput)
  }

  /// Compares the servers with the keys that the state folder has by now.
  package func servers(of hosts: Survey) async throws -> (Observed, AccessOrder) {
    let servers: Survey = hosts.with(facts: hosts.facts.filter { hosts.hasServer($0.key) })
    let (drafted, controlPlane) = try await OwnControlPlane.read(
      .draft(.renew),
      after: servers,
      surveyor
    )
    let clients: ClusterClients = controlPlane.clients
    let etcd = try await EtcdObserver(
      cluster: cluster,
      state: surveyor.state,
      fleet: surveyor.fleet
    )
    .observe(drafted.facts, clients, surveyor.events)
    let states: [HostState] = try await observer.resources(in: .servers, drafted, controlPlane)
    let survey: Survey = drafted.with(hosts: states)
    let objects = ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    return (Observed(survey: survey, objects: objects), try AccessOrder(survey, etcd))
  }

  /// Returns the nodes, which have the part of the record that no file has.
  package func nodes(_ found: Observed) async throws -> RunningCluster {
    var running = RunningCluster()
    running.nodes = try await found.clients.withAnyAPI { try await $0.nodes() }
      .map(RunningCluster.Node.init)
    return running
  }
}
