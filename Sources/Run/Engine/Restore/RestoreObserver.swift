// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
package import Planner
import Resources
import Spec
package import Values

/// Reads what a restore needs, whether or not the cluster works.
package struct RestoreObserver: Sendable {
  private let surveyor: Surveyor

  package init(_ surveyor: Surveyor) { self.surveyor = surveyor }

  private var observer: Observer { surveyor.observer(for: .restore) }
  private var cluster: ClusterSpec { surveyor.cluster }

  /// Reads the files that the spec names; a site with charts may be down.
  package func checkFiles() async throws {
    _ = try RegistryFiles(readFor: cluster.registries)
    _ = try UserFiles(reading: cluster.namedFiles).checkAuditPolicy(of: cluster)
    do {
      _ = try await observer.namedObjects()
    } catch  where Failures(in: error).areDownloads {
      await surveyor.events(
        .note("warning: the data can come back, but charts and manifests must wait: \(error)")
      )
    }
  }

  /// Returns the hosts as a restore from `source` would change them, and that restore.
  ///
  /// If it continues an interrupted one, it has the report of that one's proof.
  package func observe(_ source: RestoreSource, mayContinue: Bool) async throws
    -> (Observed, RestoreRecord, DataReport?)
  {
    let survey: Survey = try await observer.hosts()
    try await observer.checkKeys(with: survey.facts)
    let etcd = EtcdObserver(cluster: cluster, state: surveyor.state, fleet: surveyor.fleet)
    let disks = try await etcd.disks(survey.facts.filter { survey.hasServer($0.key) })
    let record = try RestoreRecord(
      source,
      of: survey,
      replacing: EtcdClusters(disks, recorded: survey.etcdRecord.identity),
      mayContinue: mayContinue,
      at: surveyor.inputs.now()
    )
    var earlier: DataReport?
    if record.id == survey.restore?.id {
      earlier = try await Prover(survey, record, surveyor).earlierReport()
      // That data may be on a disk that comes back, so no other data gets its ID.
      if earlier == nil { return try await observe(source, mayContinue: false) }
    }
    // It fails if new nodes cannot resolve the endpoint.
    _ = try await EndpointCheck(cluster: survey.working, fleet: surveyor.fleet)
      .warning(nil, facts: survey.facts)
    return (try await resources(of: survey, for: record), record, earlier)
  }

  /// Reads and checks the hosts again: keys, binaries and packages have come, and take space.
  package func observe(_ record: RestoreRecord) async throws -> Observed {
    try await resources(of: observer.hosts(), for: record)
  }

  private func resources(of hosts: Survey, for record: RestoreRecord) async throws -> Observed {
    var (restored, facts) = (hosts.record, hosts.facts)
    restored.etcd = record.etcd
    // The data of an adopted cluster is not taken over any more.
    for host in facts.keys { facts[host]?.etcdData = nil }
    let survey: Survey = hosts.with(restored).with(facts: facts)
    var found: Observed = try await observer.observeHosts(of: survey)
    let unknown: [Binary] = found.survey.newBinaries.values.joined().filter { !$0.isKnown }
    if !unknown.isEmpty {
      // Only with their digests do later plans find them in the caches, and download nothing.
      _ = try await surveyor.artifacts.unpack(unknown, progress: surveyor.artifactEvents)
      found = try await observer.observeHosts(of: survey)
    }
    try Refusal.check(.resources, of: found.survey, for: .restore)
    // The state folder keeps this until the cluster stops.
    found.survey = found.survey.with(hosts.record)
    return found
  }

  /// Reads only whose the hosts are: no fault of the spec may block the way back.
  package func observeForUndo() async throws -> Observed {
    let recorded: Survey = try observer.records()
    let answers = try await surveyor.probe.each()
    let probes = answers.compactMapValues { try? $0.get() }
    let machines = Survey.Machines(
      facts: probes.mapValues(\.facts),
      manifests: try probes.mapValues { try Manifest.parse($0.manifest).entries },
      skipped: answers.failures()
    )
    let survey: Survey = recorded.with(machines)
    let servers: [Failure] = survey.outage.hosts.compactMap { survey.skipped[$0] }
    guard servers.isEmpty else { throw Failures(servers) }
    try Refusal.check(.answers, of: survey, for: .restore)
    let clients: ClusterClients = try await surveyor.recordedControlPlane().clients
    return Observed(
      survey: survey,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Returns the newest release of the API servers, if the restore changes their program.
  package func installedRelease(_ found: Observed) async throws -> KubernetesVersion? {
    let survey: Survey = found.survey
    // After an unfinished restore, the programs say nothing about the data.
    guard survey.restore == nil,
      survey.newBinaries.values.joined().contains(where: { $0.path.hasSuffix(APIServer.name) })
    else { return nil }
    return try await ClusterReader(
      cluster: cluster,
      facts: survey.facts,
      fleet: surveyor.fleet,
      clients: found.clients
    ).read()?.releases.values.max()
  }

  /// Returns the namespaces and volumes of the running cluster; nil if it does not answer.
  package func presentNames(_ found: Observed) async throws -> Set<String>? {
    guard found.survey.hosts.contains(where: \.mayRunAPIServer) else { return nil }
    return try await unlessDown {
      try await found.clients.withAnyAPI { api in
        var names: [String] = []
        for kind in ["namespace", "persistentvolume"] {
          names += try await api.list("/api/v1/\(kind)s") {
            "\(kind)/\($0["metadata"]?["name"]?.string ?? "")"
          }
        }
        return Set(names)
      }
    }
  }
}
