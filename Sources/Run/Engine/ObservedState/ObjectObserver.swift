// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Charts
import Components
import Facts
import Manifests
import Objects
import Planner
import Spec
import Values

/// Loads the spec's manifests and charts, and finds what must change in the API.
struct ObjectObserver: Sendable {
  let stateReader: StateReader
  let run: RunContext

  private var intent: Intent { run.intent }
  private var cluster: ClusterSpec { stateReader.cluster }
  private var state: StateDirectory { stateReader.state }
  private var events: EventSink { stateReader.events }

  func namedObjects() async throws -> ([APIObject]?, [Chart]) {
    (
      try await ManifestFiles.read(cluster.manifests, artifacts: stateReader.artifacts),
      try await charts()
    )
  }

  private func charts() async throws -> [Chart] {
    if let charts = stateReader.inputs.charts { return charts(cluster) }
    return try await cluster.loadCharts(
      from: stateReader.artifacts,
      progress: stateReader.artifactEvents
    )
  }

  /// Creates the reader that compares API objects with the spec.
  ///
  /// Add-ons and manifests are included only in the last step of an upgrade, because they may need
  /// APIs of the spec's release.
  func reader(
    _ observedState: ObservedState,
    _ manifests: [APIObject]?,
    _ charts: [Chart],
    _ clients: ClusterClients
  )
    throws -> ObjectReader
  {
    var reader = ObjectReader(
      cluster: observedState.cluster,
      manifests: observedState.route.isEmpty ? manifests : nil,
      charts: intent.differences == .ignored ? charts.map(\.unapplied) : charts,
      podSubnets: observedState.podSubnets,
      managed: try state.managedNodeLabels(),
      clients: clients,
      facts: observedState.lastKnownFacts,
      hosts: observedState.hosts,
      skipped: Set(observedState.skipped.keys),
      absent: observedState.absent,
      keepsOthers: intent.followsRestore
    )
    reader.spec.scope = run.scope
    reader.removed = RemovedMachines(
      recordedIn: try state.read(),
      hasData: observedState.etcdRecord.isFormed || observedState.restore != nil
    )
    guard let running = observedState.running else { return reader }
    let workers: Set<String> = Set(observedState.names(with: .worker))
    reader.mayHaveOtherNodes = running.nodes?.contains { !workers.contains($0.name) } ?? true
    reader.spec.sharedKeys = SharedKeys(observedState, wereIssued: SharedKeys.areIn(state))
    // Withdraw old CAs only if no server is skipped: a skipped API server would publish them again.
    if intent.withdrawsAuthorities, observedState.outage.isEmpty,
      observedState.recovery == nil
    {
      reader.spec.authorities = clients.pki
    }
    return reader
  }

  /// Returns the changes to API objects and etcd, by stage.
  ///
  /// On EKS, a rejected API request only skips the objects, because users who join workers may lack
  /// API permissions.
  func changes(
    _ objects: inout ObjectReader,
    _ observedState: ObservedState,
    known: ObjectReader.EarlyAnswer?
  ) async throws -> [Stage: [ObjectChange]] {
    let isForeign = !cluster.manages(.servers)
    do {
      var changes = try await objects.changes(
        apiMayRun: isForeign || observedState.hosts.contains(where: \.mayRunAPIServer),
        isNew: observedState.running == nil,
        known: known
      )
      changes[.etcd] = observedState.etcd?.changes
      return changes
    } catch let failure as Failure
      where isForeign && (failure.kind == .step || failure.kind.isAccessDenied)
    {
      let names = ClusterObjects.all(cluster).map(\.name) + ["labels and taints of nodes"]
      await events(
        .note(
          "skipped, because a request to the API failed: \(names.joined(separator: ", ")); "
            + "\(failure.what): \(failure.why ?? "")"
        )
      )
      return [:]
    }
  }
}
