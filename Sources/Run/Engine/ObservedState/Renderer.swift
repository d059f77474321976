// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Catalog
import Components
import Facts
import Planner
import Resources
import Spec
import Values

/// Gathers the inputs for rendering the components of hosts.
package struct Renderer: Sendable {
  let state: StateDirectory
  let artifacts: ArtifactStore
  let artifactEvents: @Sendable (ArtifactEvent) async -> Void
  let inputs: ReaderInputs
  var draftedSharedKey: Sensitive?

  /// Returns the context of each host that has facts in the observed state.
  func contexts(
    _ observedState: ObservedState,
    _ controlPlane: any ControlPlane,
    _ registryFiles: RegistryFiles,
    naming: MemberNaming
  )
    async throws -> [HostContext]
  {
    let cluster = observedState.cluster
    let facts = observedState.facts
    let userFiles = try UserFiles(reading: cluster.namedFiles)

    let sharedKey: Sensitive? =
      cluster.maintenance.sharesState ? try state.sharedKey() ?? draftedSharedKey : nil

    let binaryFiles = try await binaryFiles(for: observedState, naming: naming)
    let hasUnreadDirectory: Bool = await reportUnreadDirectories(observedState)
    let previousHosts = try state.previousHosts(of: cluster).map(\.spec)
    let hasOutage = !observedState.outage.isEmpty
    // Firewall rules must also allow the hosts that this run does not probe, so use recorded facts.
    let isPartial = facts.count < cluster.hosts.count + previousHosts.count
    let recorded = isPartial && cluster.filtersSources(facts) ? try state.facts() : [:]
    let shared = SharedFiles(
      cluster,
      podSubnets: observedState.podSubnets,
      otherNodes: observedState.subnets?.otherNodes ?? [],
      previousHosts: previousHosts,
      facts: recorded.merging(facts) { $1 }
    )
    return cluster.hosts.compactMap { host in
      facts[host.name].map { found in
        let credentials = controlPlane.credentials(of: host.name, found)
        var context = HostContext(
          cluster: cluster,
          host: host,
          facts: found,
          pki: credentials.pki,
          podSubnets: observedState.podSubnets,
          shared: shared,
          binaries: binaryFiles[host.name] ?? [:],
          eks: credentials.eks,
          certificate: credentials.certificate,
          etcdInitialCluster: observedState.etcdRecord.initialClusters[host.name],
          etcdIdentity: observedState.etcdRecord.phase == .none
            ? nil : observedState.etcdRecord.identity,
          hasHiddenMember: observedState.hasHiddenMember,
          registryFiles: registryFiles,
          isBoot: credentials.isBoot
        )
        context.userFiles = userFiles
        context.sharedStateKey = sharedKey
        context.hasOutage = hasOutage
        context.keep(observedState.installed(on: host.name), hasUnreadDirectory: hasUnreadDirectory)
        return context
      }
    }
  }

  /// Reports unreadable artifact directories, and returns whether hosts may have files from them.
  private func reportUnreadDirectories(_ observedState: ObservedState) async -> Bool {
    guard observedState.manifests.values.contains(where: { !$0.isEmpty }) else { return false }
    let directories: [String] = observedState.cluster.artifacts.sources.compactMap {
      ArtifactSource($0).unreadDirectory
    }
    for directory in directories {
      await artifactEvents(
        .note(
          "the directory \(directory) is empty or cannot be read: nodes keep their images, and binaries "
            + "come from the other sources"
        )
      )
    }
    return !directories.isEmpty
  }

  /// Returns contexts for rendering credentials, without reading user files or fetching binaries.
  func contexts(
    in scope: HostContext.Scope,
    _ observedState: ObservedState,
    _ controlPlane: any ControlPlane
  )
    -> [HostContext]
  {
    let shared = SharedFiles(observedState.cluster, podSubnets: observedState.podSubnets)
    return observedState.cluster.hosts.compactMap { host in
      guard let facts = observedState.facts[host.name] else { return nil }
      let credentials = controlPlane.credentials(of: host.name, facts)
      var context = HostContext(
        cluster: observedState.cluster,
        host: host,
        facts: facts,
        pki: credentials.pki,
        shared: shared,
        binaries: [:],
        eks: credentials.eks
      )
      context.scope = scope
      return context
    }
  }

  /// The properties of a host that decide which binaries it runs.
  private struct Machine: Hashable {
    let architecture: Architecture
    let kernelIs64Bit: Bool
    /// Hosts keep such binaries, but a new host may lack their glibc.
    let hasDynamicBinaries: Bool

    init(_ facts: HostFacts) {
      architecture = facts.architecture
      kernelIs64Bit = facts.kernelIs64Bit
      hasDynamicBinaries = facts.binaries32Bit?.values.contains(.dynamic) ?? false
    }
  }

  /// Returns the binaries of each host, by its name.
  func binaryFiles(for observedState: ObservedState, naming: MemberNaming) async throws
    -> [String: [String: BinaryFile]]
  {
    let cluster = observedState.cluster
    if let binaries = try inputs.binaries?(cluster) {
      return observedState.facts.compactMapValues { binaries[$0.architecture] }
    }
    var binaryFiles: [String: [String: BinaryFile]] = [:]
    for machine in Set(observedState.facts.values.map(Machine.init)) {
      let facts: [String: HostFacts] = observedState.facts.filter { Machine($0.value) == machine }
      let architecture: Architecture = machine.architecture
      var request = cluster.artifactRequest(for: architecture, facts: facts)
      // Digests suffice if hosts download the binaries, except for a release newer than the
      // catalog: its binaries must run on this machine to validate their flags.
      let isKnown = request.version.minor <= Catalog.standard.newest.minor
      if cluster.artifacts.delivery == .download, isKnown { request.needs = .digests }
      let sources = cluster.artifacts.sources.map(ArtifactSource.init)
      var stored = try await artifacts.ensure(request, sources: sources, progress: artifactEvents)
      // Use the built-in pause image on EKS. Workers may have no access to a public registry, and
      // runtimes pull the pause image without registry credentials.
      let lacksPause: Bool = stored[.pause] == nil && cluster.controlPlane.eks != nil
      if lacksPause {
        stored[.pause] = try artifacts.builtInPauseImage(for: request)
      }
      let images = try await artifacts.images(
        for: architecture,
        release: cluster.kubernetes.version,
        sources: sources,
        progress: artifactEvents
      )
      var files = try await artifacts.binaryFiles(stored, naming: naming, progress: artifactEvents)
      files[ArtifactName.pause.rawValue]?.isBuiltIn = lacksPause
      for image in images {
        files[image.references[0].fileName + ".tar"] = BinaryFile(
          digest: image.digest,
          size: image.size,
          source: image.path,
          images: image.references,
          isOCILayout: image.isOCILayout
        )
      }
      for host in facts.keys { binaryFiles[host] = files }
    }
    return binaryFiles
  }
}
