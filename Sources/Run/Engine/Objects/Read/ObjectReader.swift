// SPDX-License-Identifier: Apache-2.0

package import Charts
import ClusterAPI
import Components
package import Facts
package import Manifests
import Objects
package import Planner
import Releases
package import Spec
package import Values

/// Renders the charts and reads the API for one plan; the target `Objects` decides what changes.
package struct ObjectReader: Sendable {
  package let cluster: ClusterSpec
  /// The objects of `spec.manifests`; nil if they and the add-ons are deferred to a later plan.
  private(set) var manifests: [APIObject]?
  /// The charts to render; empty for an intermediate step of a multi-step upgrade.
  private let charts: [Chart]
  @Boxed var spec: SpecObjects
  let clients: ClusterClients
  /// The charts as they were rendered for the plan; no step renders them again.
  private var releases: [Release] = []
  private(set) var skippedObjects = SkippedObjects()
  private var comparisonWarnings: [String] = []
  /// The results of the plan's dry runs, by identity.
  private(set) var reusable: [String: ObjectComparison.Pending] = [:]
  /// Whether the plan was made without the API.
  private(set) var isBlind = false
  /// Whether the API may have nodes that are not workers in the spec.
  var mayHaveOtherNodes: Bool = false
  /// nil if this reader makes no plan.
  var removed: RemovedMachines?

  /// `SpecObjects` explains the arguments.
  package init(
    cluster: ClusterSpec,
    manifests: [APIObject]? = [],
    charts: [Chart] = [],
    podSubnets: [String: PerFamily<CIDR>],
    managed: [String: ManagedNodeLabels] = [:],
    clients: ClusterClients,
    facts: [String: HostFacts] = [:],
    hosts: [HostState] = [],
    skipped: Set<String> = [],
    absent: Set<String> = [],
    keepsOthers: Bool = false
  ) {
    self.cluster = cluster
    self.manifests = manifests
    self.clients = clients
    self.charts = manifests == nil ? [] : charts
    spec = SpecObjects(
      cluster: cluster,
      pki: clients.pki,
      podSubnets: podSubnets,
      managed: managed,
      facts: facts,
      nodeNames: facts.nodeNames,
      hosts: hosts,
      skipped: skipped,
      absent: absent,
      keepsOthers: keepsOthers
    )
  }

  /// Whether the spec's manifests or charts contain the pod network.
  var bringsNetwork: Bool {
    cluster.needsPodNetwork && cluster.manages(.addons)
      && (manifests?.isEmpty == false || !charts.isEmpty)
  }

  /// Whether the user installs the pod network later, so that nodes cannot be Ready before.
  ///
  /// On EKS the manifests of the spec have no effect.
  package var awaitsNetwork: Bool {
    let hasNone: Bool =
      spec.scope == .everything
      ? manifests?.isEmpty == true && charts.isEmpty
      : cluster.manifests.isEmpty && cluster.allCharts.isEmpty
    return cluster.needsPodNetwork && (!cluster.manages(.addons) || hasNone)
  }

  /// Renders the charts, and returns the differences by stage, or all objects without an API.
  ///
  /// It does not ask the API if the differences are `known`.
  /// - Throws: `Failures` if the API server rejects an object that hosts need.
  mutating func changes(apiMayRun: Bool, isNew: Bool, known: EarlyAnswer? = nil) async throws
    -> [Stage: [ObjectChange]]
  {
    if apiMayRun {
      // Operators who join workers to EKS may lack permission for the API, so use it only if needed.
      guard try !spec.nodes.isEmpty || !wanted(hasForeignDNS: true).isEmpty else { return [:] }
      do {
        let found: Differences = try await differences(unless: known)
        releases = found.releases
        skippedObjects = found.skippedObjects
        comparisonWarnings = found.warnings
        reusable = found.reusable
        return found.changes
      } catch let failure as Failure where failure.kind == .unreachable {
        // Plan without the API, since earlier stages will repair it. On EKS they cannot.
        if !spec.hasAddons { return [:] }
      }
    }
    isBlind = true
    var changes: [Stage: [ObjectChange]]
    if isNew, !apiMayRun {
      releases = try await render(nil)
      changes = try await desired(releases, nil).creations
    } else {
      // Leave charts and manifests to the next plan; repairing the API server needs neither. Chart
      // templates may query the cluster, and manifests may need the charts' CRDs.
      if !charts.isEmpty { manifests = nil }
      changes = try await desired([], nil).repairs(before: charts.map(\.spec))
    }
    changes[.nodes] = spec.nodes.changes(of: nil, retiring: spec.retiring)
    return changes
  }

  /// Previews the add-on and manifest changes after an upgrade, while the API still runs `release`.
  ///
  /// The older API server may lack some of their kinds and fields; there are no changes if it does not
  /// answer. The warnings name the objects whose API versions the upgrade removes.
  func laterChanges(from release: KubernetesVersion) async throws -> (
    changes: [ObjectChange], warnings: [String]
  ) {
    var objects: [APIObject] = manifests ?? []
    var changes: [ObjectChange] = []
    do {
      try await clients.withAnyAPI { api in
        let releases: [Release] = try await render(api)
        objects = (manifests ?? []) + releases.flatMap(\.everything)
        let desired = try await desired(releases, api, at: release.minor)
        let reader = ComparisonReader(api: api)
        let found = try await reader.comparison(of: desired)
        changes = try await reader.lines(of: desired, found, ready: charts.count)
      }
    } catch let failure as Failure where failure.kind != .preflight {}
    return (
      changes, objects.compactMap { $0.removal(at: cluster.kubernetes.version.minor)?.description }
    )
  }

  /// Returns the warnings about the objects that `changes` has compared.
  func warnings() async throws -> [String] {
    let objects =
      try wanted(hasForeignDNS: false)[.addons, default: []] + releases.flatMap(\.objects)
    let classes = objects.filter { $0.groupKind == DefaultStorage.kind }
    var live: [APIObject]?
    // Check with any chart, because its pods may create StorageClasses that it does not render.
    if !isBlind, !classes.isEmpty || !releases.isEmpty {
      live = try await unlessDown {
        try await clients.withAnyAPI { api in
          try await api.list("/apis/storage.k8s.io/v1/storageclasses") { APIObject($0, reason: "") }
        }
      }
    }
    return comparisonWarnings + releases.flatMap(\.warnings)
      + DefaultStorage.warnings(wanted: classes, live: live ?? [])
      + UnenforcedPolicies.warnings(among: objects, in: cluster.network)
  }

  /// Splits the workloads into those that this run waits for and the others.
  ///
  /// Every run waits for the workloads whose identity is in `changed`. `up` also waits for the
  /// add-ons and the pod network.
  func workloads(changed: Set<String>) async throws -> (awaited: [APIObject], others: [APIObject]) {
    guard try wanted(hasForeignDNS: false)[.addons]?.isEmpty == false || !charts.isEmpty else {
      return ([], [])
    }
    let desired = try await clients.withAnyAPI { try await planned($0) }
    func isAwaited(_ object: APIObject) -> Bool {
      changed.contains(object.identity)
        || spec.scope == .everything && (!object.isFromUser || isNetwork(object))
    }
    let all: [APIObject] = desired.order.awaited.filter {
      !desired.skippedObjects.identities.contains($0.identity)
    }
    return (all.filter(isAwaited), all.filter { !isAwaited($0) })
  }

  /// The pod network's objects among the spec's manifests and charts.
  var network: [APIObject] { ((manifests ?? []) + releases.flatMap(\.objects)).filter(isNetwork) }

  /// Without a preset, only host networking distinguishes the pod network's agents from other
  /// workloads.
  private func isNetwork(_ object: APIObject) -> Bool {
    if let preset = releases.first(where: \.isPodNetwork) {
      return object.release == preset.spec.release
    }
    return bringsNetwork && object.kind == "DaemonSet"
      && WorkloadView(object.content).template.usesHostNetwork
  }

  /// Warns about rejected pods that no step waits for, such as pods that a chart's operator starts.
  func reportRefusedPods(to events: EventSink) async {
    guard spec.hasAddons, !releases.isEmpty else { return }
    let namespaces = releases.map(\.spec.namespace).distinct
    let found = try? await clients.withAnyAPI { api in
      try await namespaces.concurrentMap(limit: KubernetesAPI.requestLimit) {
        await RejectedPods.all(in: $0, api)
      }
    }
    for refused in (found ?? []).joined() {
      let objects = releases.flatMap(\.everything) + (manifests ?? [])
      let what = refused.description(hiding: objects.flatMap(\.secrets))
      await events(
        .note("warning: \(Failure(.step, what, remedy: refused.remedy(among: objects)))")
      )
    }
  }

  /// Returns the objects as they were rendered for the plan.
  func planned(_ api: KubernetesAPI) async throws -> DesiredObjects {
    var desired = try await desired(releases, api)
    desired.skippedObjects =
      isBlind
      ? try await ComparisonReader(api: api).skippedObjects(in: desired.order) : skippedObjects
    return desired
  }

  func render(_ api: KubernetesAPI?) async throws -> [Release] {
    try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: manifests ?? [])
      .releases(on: api)
  }

  /// Returns all desired objects, including those of the rendered charts in `releases`.
  ///
  /// `minor` is the API server's minor version; nil if it matches the spec.
  func desired(_ releases: [Release], _ api: KubernetesAPI?, at minor: Minor? = nil)
    async throws -> DesiredObjects
  {
    async let networks = serviceNetworks(api)
    async let block = removed?.block(in: cluster, api)
    let hasForeignDNS = try await findsForeignDNS(api)
    var keeping: [String] = []
    if mayHaveOtherNodes, let api { keeping = try await api.nodesWithRights() }
    let live: SpecObjects.Live = (
      hasForeignDNS, keeping, try await networks, minor, try await block
    )
    return try spec.desired(releases, beside: manifestsAndPresets(), live)
  }

  func wanted(hasForeignDNS: Bool) throws -> [Stage: [APIObject]] {
    try spec.wanted(manifestsAndPresets(), hasForeignDNS: hasForeignDNS)
  }

  func findsForeignDNS(_ api: KubernetesAPI?) async throws -> Bool {
    guard let api, spec.keepsForeignDNS else { return false }
    return spec.hasForeignDNS(in: try await api.list("/api/v1/namespaces/kube-system/services"))
  }

  private func manifestsAndPresets() throws -> [APIObject]? {
    spec.hasAddons && spec.scope == .everything
      ? try manifests.map { try cluster.presetObjects(addedTo: $0) } : manifests
  }

  private func serviceNetworks(_ api: KubernetesAPI?) async throws -> [CIDR]? {
    guard let api, spec.hasAddons else { return nil }
    return ServiceNetwork.networks(of: try await api.get(ServiceNetwork.defaultPath))
  }
}
