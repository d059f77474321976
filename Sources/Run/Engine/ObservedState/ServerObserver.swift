// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Catalog
import ClusterAPI
import Facts
import Findings
import Planner
import Spec
import Values

/// Reads the API servers and etcd of the spec's own control plane, at the same time.
struct ServerObserver: Sendable {
  let stateReader: StateReader
  let clients: ClusterClients
  let intent: Intent

  private var cluster: ClusterSpec { stateReader.cluster }

  /// Returns the observed state with the servers, and with the upgrade path that the planner
  /// derives from them.
  func observe(after hosts: ObservedState, hasExpiredCA: Bool) async throws -> ObservedState {
    let state = stateReader.state
    let fleet = stateReader.fleet
    let events = stateReader.events
    let facts = hosts.facts
    async let members = EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(facts, clients, events)
    let reader = ClusterReader(cluster: cluster, facts: facts, fleet: fleet, clients: clients)
    async let connections: Void = reader.connect()
    var running: RunningCluster? = try await reader.read(
      recorded: hosts.etcdRecord.release,
      isRestored: intent.order == .start
    )
    let revoked: Set<String> = try state.revokedHosts(outside: cluster)
    running?.nodes?.removeAll { revoked.contains($0.name) }
    var servers = ObservedState.Servers(running: running, hasExpiredCA: hasExpiredCA)
    if intent.appliesSpec { servers.lacksBuiltInRoles = try await lacksBuiltInRoles(running) }
    var observedState: ObservedState = hosts.with(servers)
    try PreflightCheck.check(.runningCluster, of: observedState, for: intent)
    // A restore handles lost nodes in a separate step.
    if intent.appliesSpec || intent.differences == .refused {
      observedState = observedState.with(
        ObservedState.Leaving(lostNodes: observedState.displacedNodes)
      )
    }
    if !observedState.previousAddresses.isEmpty {
      let recorded: [String: HostFacts] = (try? state.facts()) ?? [:]
      observedState = observedState.adding(
        warnings: IdentityChecks.copyWarnings(observedState, recorded: recorded)
      )
    }
    observedState = observedState.with(try await checkingAddresses(of: servers, observedState))
    var patches: [KubernetesVersion] = []
    for minor in Planner.missingMinors(observedState) {
      patches.append(try await newestPatch(of: minor))
    }
    observedState = try Planner.routed(observedState, through: patches, for: intent)
    try await connections
    return try Planner.planningEtcd(observedState, members: await members)
  }

  /// Returns whether built-in RBAC objects are missing that an API server restart would recreate.
  ///
  /// A denied permission alone does not count. An existing role may have been restricted on
  /// purpose, and no restart would change that.
  private func lacksBuiltInRoles(_ running: RunningCluster?) async throws -> Bool {
    guard let server = running?.answeringServer, let release = running?.releases.values.min(),
      Catalog.standard.has(.serverDryRun, at: release.minor)
    else { return false }
    let needed: [Permission] = Permission.all(of: release, hasDNS: false)
    return try await unlessDown {
      try await clients.withAPI(of: server) { api -> Bool in
        let denied: [Permission] = try await api.missing(of: needed)
        for path in denied.flatMap(\.builtInObjects) where try await api.get(path) == nil {
          // An API server exits if a webhook keeps it from creating the built-in roles, so this
          // must succeed first.
          try await api.tryCreatingRoles()
          return true
        }
        return false
      }
    } ?? false
  }

  /// Probes the endpoint, and warns about servers and nodes that are not in the spec.
  private func checkingAddresses(of found: ObservedState.Servers, _ observedState: ObservedState)
    async throws
    -> ObservedState.Servers
  {
    // Right after a restore, one API server runs, and it lists outdated nodes and servers.
    let isServed: Bool = found.running?.nodes != nil && intent.order != .start
    let endpoint = try await EndpointCheck(cluster: observedState.working, fleet: stateReader.fleet)
      .warning(isServed ? clients : nil, facts: observedState.facts)
    var servers: ObservedState.Servers = found
    // Count only a failure seen from a worker: control plane hosts use their local API server.
    servers.isEndpointBroken =
      endpoint?.host.map { !observedState.apiServers.contains($0) } ?? false
    // The API lists a server's previous address until its lease expires.
    let previous = Set(observedState.previousAddresses.values)
    servers.running?.apiServers.removeAll(where: previous.contains)
    // Do not warn about hosts that were removed from the spec; `DepartedHosts` handles them.
    var known = cluster
    known.hosts += stateReader.previous.members.map(\.spec)
    for warning in [endpoint?.description].compactMap(\.self)
      + (isServed ? servers.running?.warnings(of: known) ?? [] : [])
    {
      await stateReader.events(.note("warning: \(warning)"))
    }
    return servers
  }

  private func newestPatch(of minor: Minor) async throws -> KubernetesVersion {
    if let newestPatch = stateReader.inputs.newestPatch { return newestPatch(minor) }
    do {
      return try await stateReader.artifacts.newestPatch(
        of: minor,
        sources: cluster.artifacts.sources.map(ArtifactSource.init),
        progress: stateReader.artifactEvents
      )
    } catch var failure as Failure where failure.kind == .artifact {
      failure.why = "Kubernetes is upgraded one minor at a time"
      failure.recommend(
        "add a source that has \(minor) to spec.artifacts.sources, or \(.setRelease(minor)) and run up first"
      )
      throw failure
    }
  }
}
