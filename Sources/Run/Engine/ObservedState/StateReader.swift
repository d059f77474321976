// SPDX-License-Identifier: Apache-2.0

package import Artifacts
package import Components
package import Facts
package import PKI
package import Planner
package import Spec
package import Values

/// The result of reading a cluster: the observed state, and the credentials and clients that steps
/// need.
package struct ObservedCluster: Sendable {
  @Boxed package internal(set) var observedState: ObservedState
  @Boxed private(set) var objects: ObjectReader
  /// nil for a reset, which also works without a control plane.
  var controlPlane: (any ControlPlane)?
  /// Whether a changed node stays cordoned until its host passes the comparison with its baseline.
  ///
  /// False after a restore, which runs no such comparison and could never finish while pods need
  /// the node.
  var holdsNodes: Bool = true

  package var clients: ClusterClients { objects.clients }
}

/// The inputs and methods for reading a cluster.
///
/// None of the methods changes anything.
package struct StateReader: Sendable {
  @Boxed private(set) var cluster: ClusterSpec
  package var state: StateDirectory
  let fleet: Fleet
  /// The known hosts that were removed from the spec.
  package var previous: Fleet
  package let artifacts: ArtifactStore
  private(set) var events: EventSink
  package private(set) var artifactEvents: @Sendable (ArtifactEvent) async -> Void
  @Boxed private var simulated: ReaderInputs?
  let followed = ReconnectedServers()
  /// The workloads, as `NAMESPACE/NAME`, and the findings that may regress in this run.
  package var tolerated: Set<String> = []
  /// The key with which `up` will share the state, if it is not shared yet.
  package var draftedSharedKey: Sensitive?

  /// `inputs` is nil outside simulations.
  package init(
    cluster: ClusterSpec,
    state: StateDirectory,
    fleet: Fleet,
    previous: Fleet = Fleet(members: []),
    artifacts: ArtifactStore,
    events: @escaping EventSink,
    artifactEvents: @escaping @Sendable (ArtifactEvent) async -> Void,
    inputs: ReaderInputs? = nil
  ) {
    self.cluster = cluster
    self.state = state
    self.fleet = fleet
    self.previous = previous
    self.artifacts = artifacts
    self.events = events
    self.artifactEvents = artifactEvents
    simulated = inputs
  }

  /// Returns a reader for the same cluster with other hosts, or another release.
  package func with(_ cluster: ClusterSpec, fleet: Fleet) -> Self {
    var reader: Self = Self(
      cluster: cluster,
      state: state,
      fleet: fleet,
      previous: previous,
      artifacts: artifacts,
      events: events,
      artifactEvents: artifactEvents,
      inputs: simulated
    )
    reader.tolerated = tolerated
    reader.draftedSharedKey = draftedSharedKey
    return reader
  }

  /// The same reader without progress and notes.
  var silenced: Self {
    var silent: Self = self
    silent.events = { _ in }
    silent.artifactEvents = { _ in }
    return silent
  }

  var inputs: ReaderInputs {
    simulated ?? ReaderInputs(credentials: PKIStore(directory: state.pki))
  }

  /// Where the cluster's keys and certificates are.
  package var store: any CredentialStore { inputs.credentials }

  /// False only in simulations, whose hosts run no real pods.
  package var canVerify: Bool { inputs.canVerify }

  /// Returns the newest patch release at the site that `version` comes from, if it answers in time.
  package func announcedPatch(after version: KubernetesVersion, within limit: Duration) async
    -> KubernetesVersion?
  {
    if let announcedPatch = inputs.announcedPatch { return await announcedPatch() }
    return await artifacts.announcedPatch(
      after: version,
      sources: cluster.artifacts.sources.map(ArtifactSource.init),
      within: limit
    )
  }

  package var probe: HostProbe {
    HostProbe(cluster: cluster, state: state, fleet: fleet, events: events)
  }

  package var discovery: EKSDiscovery {
    EKSDiscovery(cluster: cluster, state: state, events: events)
  }

  package var renderer: Renderer {
    Renderer(
      state: state,
      artifacts: artifacts,
      artifactEvents: artifactEvents,
      inputs: inputs,
      draftedSharedKey: draftedSharedKey
    )
  }

  package func observer(for intent: Intent, in scope: PlanScope = .everything) -> Observer {
    observer(for: RunContext(intent, in: scope))
  }

  package func observer(for run: RunContext) -> Observer { Observer(stateReader: self, run: run) }

  /// Reads everything, and returns what a run would do.
  package func plan(
    for intent: Intent = .up,
    naming: MemberNaming = .archive,
    rebuilding rebuilds: [String] = []
  ) async throws
    -> ClusterPlan
  {
    let reader: Observer = observer(for: RunContext(intent, naming: naming, rebuilds: rebuilds))
    return try Planner.plan(try await reader.observe().observedState, for: intent)
  }

  /// Returns the control plane from the state directory, without asking the hosts.
  /// - Throws: `Failure` (`state`) if the state directory has no such cluster.
  package func recordedControlPlane() async throws -> any ControlPlane {
    try await cluster.controlPlaneType.init(recordedBy: self)
  }

  /// Returns the desired state of the hosts `names` (or all), without reading their current state.
  ///
  /// It uses the facts that an earlier run recorded, or else `given`, and contacts only hosts
  /// without either. `save` stores newly generated keys.
  package func draft(
    of names: [String]? = nil,
    given: HostFacts? = nil,
    naming: MemberNaming = .archive
  ) async throws -> (
    contexts: [HostContext], save: () throws -> Void
  ) {
    let files = try RegistryFiles(readFor: cluster.registries)
    let hosts = cluster.hosts.map(\.name).filter { names?.contains($0) ?? true }
    let recorded: ObservedState = try observer(for: .up).records()
    var facts = try state.facts().filter { hosts.contains($0.key) }
    let unknown = hosts.filter { facts[$0] == nil }
    if let given {
      for host in cluster.hosts where unknown.contains(host.name) {
        facts[host.name] = VirtualIP.sample(given, for: host, in: cluster)
      }
    } else if !unknown.isEmpty {
      facts.merge(try await probe.all(unknown).mapValues(\.facts)) { $1 }
    }
    let known: ObservedState = recorded.with(facts: facts)
    try PreflightCheck.check(.answers, of: known, for: .up)
    let (observedState, controlPlane) = try await cluster.controlPlaneType.read(
      .draft(.up),
      after: known,
      self
    )
    await events(.reading("binaries"))
    let contexts = try await renderer.contexts(observedState, controlPlane, files, naming: naming)
    return (contexts, { try controlPlane.save(observedState, in: state) })
  }
}
