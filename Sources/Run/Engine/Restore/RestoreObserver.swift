// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
import Manifests
package import Planner
import Resources
import Spec
package import Values

/// Reads what a restore needs, whether or not the cluster works.
package struct RestoreObserver: Sendable {
  private let stateReader: StateReader

  package init(_ stateReader: StateReader) { self.stateReader = stateReader }

  private var observer: Observer { stateReader.observer(for: .restore) }
  private var cluster: ClusterSpec { stateReader.cluster }

  /// Checks that the files named in the spec are readable; a failed download is only a warning.
  package func checkFiles() async throws {
    _ = try RegistryFiles(readFor: cluster.registries)
    _ = try UserFiles(reading: cluster.namedFiles).checkAuditPolicy(of: cluster)
    do {
      _ = try await observer.namedObjects()
    } catch  where Failures(in: error).areDownloads {
      await stateReader.events(
        .note("warning: the data can be restored, but charts and manifests must wait: \(error)")
      )
    }
  }

  /// Returns the hosts as a restore from `source` would change them, and that restore.
  ///
  /// If the restore continues an interrupted restore, the result includes the earlier validation
  /// report.
  package func observe(_ source: RestoreSource, mayContinue: Bool) async throws
    -> (ObservedCluster, RestoreRecord, RestoreDataReport?)
  {
    let observedState: ObservedState = try await observer.hosts()
    try await observer.checkKeys(with: observedState.facts)
    let etcd = EtcdObserver(cluster: cluster, state: stateReader.state, fleet: stateReader.fleet)
    let disks = try await etcd.disks(observedState.facts.filter { observedState.hasServer($0.key) })
    let record = try RestoreRecord(
      source,
      of: observedState,
      replacing: EtcdClusters(disks, recorded: observedState.etcdRecord.identity),
      mayContinue: mayContinue,
      at: stateReader.inputs.now()
    )
    var earlier: RestoreDataReport?
    if record.id == observedState.restore?.id {
      earlier = try await RestoreValidator(observedState, record, stateReader).earlierReport()
      // The interrupted restore's data is missing, so start over with a new ID. The old ID must not
      // be reused, because its data may be on a disk that comes back.
      if earlier == nil { return try await observe(source, mayContinue: false) }
    }
    // The check fails if new nodes cannot resolve the endpoint.
    _ = try await EndpointCheck(cluster: observedState.working, fleet: stateReader.fleet)
      .warning(nil, facts: observedState.facts)
    return (try await resources(of: observedState, for: record), record, earlier)
  }

  /// Reads and checks the hosts again, now that keys, binaries and packages use their disk space.
  package func observe(_ record: RestoreRecord) async throws -> ObservedCluster {
    try await resources(of: observer.hosts(), for: record)
  }

  private func resources(of hosts: ObservedState, for record: RestoreRecord) async throws
    -> ObservedCluster
  {
    var restored = hosts.record
    var facts = hosts.facts
    restored.etcd = record.etcd
    // The restored data replaces an adopted cluster's data, so `up` must not take that cluster
    // over.
    for host in facts.keys { facts[host]?.etcdData = nil }
    let observedState: ObservedState = hosts.with(restored).with(facts: facts)
    var found: ObservedCluster = try await observer.observeHosts(of: observedState)
    let unknown: [Binary] = found.observedState.newBinaries.values.joined().filter { !$0.isKnown }
    if !unknown.isEmpty {
      // Later plans need the digests to find the binaries in the caches and skip the downloads.
      _ = try await stateReader.artifacts.unpack(unknown, progress: stateReader.artifactEvents)
      found = try await observer.observeHosts(of: observedState)
    }
    try PreflightCheck.check(.resources, of: found.observedState, for: .restore)
    // Put back the current record: the restored one takes effect only when the cluster stops.
    found.observedState = found.observedState.with(hosts.record)
    return found
  }

  /// Reads only which cluster owns the hosts, so that no error in the spec can block the undo.
  package func observeForUndo() async throws -> ObservedCluster {
    let recorded: ObservedState = try observer.records()
    let answers = try await stateReader.probe.each()
    let probes = answers.compactMapValues { try? $0.get() }
    let machines = ObservedState.Machines(
      facts: probes.mapValues(\.facts),
      manifests: try probes.mapValues { try Manifest.parse($0.manifest).entries },
      skipped: answers.failures()
    )
    let observedState: ObservedState = recorded.with(machines)
    let servers: [Failure] = observedState.outage.hosts.compactMap { observedState.skipped[$0] }
    guard servers.isEmpty else { throw Failures(servers) }
    try PreflightCheck.check(.answers, of: observedState, for: .restore)
    let clients: ClusterClients = try await stateReader.recordedControlPlane().clients
    return ObservedCluster(
      observedState: observedState,
      objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
    )
  }

  /// Returns the newest release of the API servers, if the restore changes their binary.
  package func installedRelease(_ found: ObservedCluster) async throws -> KubernetesVersion? {
    let observedState: ObservedState = found.observedState
    // After an unfinished restore, the installed binaries may not match the release of etcd's data.
    guard observedState.restore == nil,
      observedState.newBinaries.values.joined().contains(where: {
        $0.path.hasSuffix(APIServer.name)
      })
    else { return nil }
    return try await ClusterReader(
      cluster: cluster,
      facts: observedState.facts,
      fleet: stateReader.fleet,
      clients: found.clients
    ).read()?.releases.values.max()
  }

  /// Returns the namespaces and volumes of the running cluster; nil if it does not answer.
  package func presentNames(_ found: ObservedCluster) async throws -> Set<String>? {
    guard found.observedState.hosts.contains(where: \.mayRunAPIServer) else { return nil }
    return try await unlessDown {
      try await found.clients.withAnyAPI { api in
        var names: [String] = []
        for kind in ["namespace", "persistentvolume"] {
          names += try await api.list("/api/v1/\(kind)s") {
            "\(kind)/\(ObjectView($0).name)"
          }
        }
        return Set(names)
      }
    }
  }
}
