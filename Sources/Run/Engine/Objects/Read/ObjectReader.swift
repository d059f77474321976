// SPDX-License-Identifier: Apache-2.0

import Addons
import Catalog
package import Charts
import ClusterAPI
import Components
package import Facts
package import Manifests
package import Planner
import Releases
import Resources
package import Spec
package import Values

/// Compares the objects in the API with the spec, and applies the differences.
package struct ObjectPlanner: Sendable {
  package let cluster: ClusterSpec
  /// The objects of `spec.manifests`; nil if they and the add-ons wait for another plan.
  private(set) var manifests: [APIObject]?
  /// Empty if another upgrade follows.
  private let charts: [Chart]
  /// The workers that the run leaves out.
  let skippedNodes: Set<String>
  let nodes: NodePlanner
  let clients: ClusterClients
  /// nil for an EKS cluster, which has its own add-ons.
  private let addons: AddonContext?
  /// Whether objects stay that the spec no longer has.
  private let keepsOthers: Bool
  /// Whether our own kube-proxies replace those of kubeadm.
  let hasOwnProxies: Bool
  /// The hosts that lose their kubelet.
  private let retiring: [String]
  /// The charts as they were rendered for the plan; no step renders them again.
  private var releases: [Release] = []
  private(set) var held = HeldObjects()
  private var comparisonWarnings: [String] = []
  /// Whether the plan was made without the API.
  private(set) var isBlind = false
  var sharedKeys = SharedKeys()
  /// Whether the API may have nodes that are no workers of the spec.
  var mayHaveOtherNodes: Bool = false

  /// `managed` has the labels and taints that earlier runs set, by host name.
  ///
  /// `hosts` tells which images the nodes have without a registry. Nodes of `skipped` hosts stay as
  /// they are, and those of `absent` hosts do not exist.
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
    self.keepsOthers = keepsOthers
    let kubelet = ResourceID(kind: Unit.kind, name: "kubelet.service")
    retiring = hosts.filter { $0.changes.contains { $0.id == kubelet && $0.action == .remove } }
      .map(\.host)
    // A host that is left out still needs kubeadm's. On EKS, kube-proxy belongs to AWS.
    hasOwnProxies =
      cluster.manages(.addons) && skipped.isEmpty && cluster.network.proxyMode != .none
      && facts.values.contains { $0.paths.contains(where: Probe.kubeadmFiles.contains) }
    self.cluster = cluster
    self.manifests = manifests
    self.charts = manifests == nil ? [] : charts
    skippedNodes = skipped.intersection(cluster.hosts(with: .worker).map(\.name))
    self.clients = clients
    let workers = cluster.hosts(with: .worker)
    let reached = Set(workers.map(\.name)).subtracting(skipped)
    let shellImages = hosts.filter { reached.contains($0.host) }
      .reduce(Set(ShellImage.usable)) { $0.intersection($1.preloadedImages) }
    addons = clients.pki.map { pki in
      AddonContext(
        cluster: cluster,
        pki: pki,
        hasNameServers: workers.allSatisfy { facts[$0.name]?.hasNameServer != false },
        nodesWithoutDisk: Set(workers.filter { $0.losesDisk(by: facts[$0.name]) }.map(\.name)),
        shellImage: ShellImage.best(of: shellImages),
        absent: absent
      )
    }
    var working = cluster
    working.hosts.removeAll { skipped.contains($0.name) }
    nodes = NodePlanner(
      cluster: working,
      podSubnets: podSubnets,
      managed: managed,
      nodeNames: facts.nodeNames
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
    cluster.needsPodNetwork
      && (!cluster.manages(.addons) || manifests?.isEmpty == true && charts.isEmpty)
  }

  /// Renders the charts, and returns the differences by stage, or all objects without an API.
  ///
  /// It does not ask the API if the differences are `known`.
  /// - Throws: `Failures` (`invalidInput`) for objects that the API server rejects.
  mutating func changes(apiMayRun: Bool, isNew: Bool, known: EarlyAnswer? = nil) async throws
    -> [Stage: [ObjectChange]]
  {
    if apiMayRun {
      // Operators who join workers to EKS may lack permission for the API, so use it only if needed.
      guard try !nodes.isEmpty || !wanted(hasForeignDNS: true).isEmpty else { return [:] }
      do {
        let found: Differences = try await differences(unless: known)
        (releases, held, comparisonWarnings) = (found.releases, found.held, found.warnings)
        return found.changes
      } catch let failure as Failure where failure.kind == .unreachable {
        // Earlier stages repair the API server, except that of EKS.
        if addons == nil { return [:] }
      }
    }
    isBlind = true
    var changes: [Stage: [ObjectChange]]
    if isNew, !apiMayRun {
      releases = try await render(nil)
      changes = try await desired(releases, nil).creations
    } else {
      // Templates may need the cluster, and manifests the charts' kinds. A repair needs neither.
      if !charts.isEmpty { manifests = nil }
      changes = try await desired([], nil).repairs(before: charts.map(\.spec))
    }
    changes[.nodes] = try nodes.all(retiring: retiring)
    return changes
  }

  /// Returns how add-ons and manifests in an API of `release` differ from the spec; none if it does
  /// not answer.
  ///
  /// It may lack some of their kinds and fields until it has the release of the spec.
  func laterChanges(from release: KubernetesVersion) async throws -> [ObjectChange] {
    do {
      return try await clients.withAnyAPI { api in
        let desired = try await desired(render(api), api, at: release.minor)
        return try await desired.lines(desired.comparison(api), ready: charts.count, api)
      }
    } catch let failure as Failure where failure.kind != .preflight { return [] }
  }

  /// Takes a step of the plan that `changes` has led to; `timeout` is for each hook and rollout.
  func run(_ step: ObjectStep, in stage: Stage, timeout: Duration, events: @escaping EventSink)
    async throws
  {
    try await clients.withAnyAPI { api in
      try await ObjectRun(
        desired: planned(api),
        isBlind: isBlind,
        timeout: timeout,
        skippedNodes: skippedNodes,
        api: api,
        events: events
      ).run(step)
    }
  }

  /// Returns the warnings about the objects that `changes` has compared.
  func warnings() async throws -> [String] {
    let objects =
      try wanted(hasForeignDNS: false)[.addons, default: []] + releases.flatMap(\.objects)
    let classes = objects.filter { $0.groupKind == DefaultStorage.kind }
    var live: [APIObject]?
    // The pods of a chart may create classes.
    if !isBlind, !classes.isEmpty || !releases.isEmpty {
      live = try await unlessDown {
        try await clients.withAnyAPI { try await DefaultStorage.classes($0) }
      }
    }
    return comparisonWarnings + releases.flatMap(\.warnings)
      + DefaultStorage.warnings(wanted: classes, live: live ?? [])
      + IdlePolicies.warnings(among: objects, in: cluster.network)
  }

  /// Writes the data of the add-ons' secrets, if they exist.
  func renewSecrets() async throws {
    let secrets = try wanted(hasForeignDNS: false)[.addons, default: []].filter {
      $0.kind == "Secret"
    }
    try await clients.withAnyAPI { api in
      for secret in secrets {
        let path = "/api/v1/namespaces/\(secret.namespace ?? "default")/secrets/\(secret.name)"
        guard let data = secret.content["data"], let present = try await api.get(path),
          present["data"] != data
        else { continue }
        _ = try await api.merge(["data": data], into: path)
      }
    }
  }

  /// The objects whose pods must run before `up` is done.
  func workloads() async throws -> [APIObject] {
    guard try wanted(hasForeignDNS: false)[.addons]?.isEmpty == false || !charts.isEmpty else {
      return []
    }
    let desired = try await clients.withAnyAPI { try await planned($0) }
    return desired.order.awaited.filter { !desired.held.identities.contains($0.identity) }
  }

  /// Warns of refused pods that no step waits for, such as those that a chart's operator starts.
  func reportRefusedPods(to events: EventSink) async {
    guard addons != nil, !releases.isEmpty else { return }
    let namespaces = releases.map(\.spec.namespace).distinct
    let found = try? await clients.withAnyAPI { api in
      try await namespaces.concurrentMap(limit: KubernetesAPI.requestLimit) {
        await RefusedPods.all(in: $0, api)
      }
    }
    for refused in (found ?? []).joined() {
      let objects = releases.flatMap(\.everything) + (manifests ?? [])
      let what = refused.description(hiding: objects.flatMap(\.secrets))
      await events(.note("warning: \(Failure(.step, what, remedy: refused.remedy))"))
    }
  }

  /// Returns the objects as the plan has seen them.
  private func planned(_ api: KubernetesAPI) async throws -> DesiredObjects {
    var desired = try await desired(releases, api)
    desired.held = isBlind ? try await HeldObjects(desired.order, api) : held
    return desired
  }

  func render(_ api: KubernetesAPI?) async throws -> [Release] {
    try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: manifests ?? [])
      .releases(on: api)
  }

  /// Puts `releases` among the other objects; `minor` is nil if the API has that of the spec.
  func desired(_ releases: [Release], _ api: KubernetesAPI?, at minor: Minor? = nil)
    async throws -> DesiredObjects
  {
    async let networks = serviceNetworks(api)
    let hasForeignDNS = try await findsForeignDNS(api)
    // Our own DNS stays beside another: somebody may have made its service again, without our
    // label.
    let others = hasForeignDNS ? try wanted(hasForeignDNS: false).values.flatMap(\.self) : []
    var keeping: [String] = []
    if mayHaveOtherNodes, let api { keeping = try await api.nodesWithRights() }
    let wanted = try wanted(hasForeignDNS: hasForeignDNS, keeping: keeping)
    return DesiredObjects(
      own: try await (wanted[.objects] ?? []) + networks,
      order: try ChartOrder(addons == nil ? [] : releases, beside: wanted[.addons] ?? []),
      pruning: addons == nil || manifests == nil
        ? .none : .now(except: others, charts: releases),
      handedOver: cluster.allCharts.filter(\.isHandedOver),
      method: method(at: minor ?? cluster.kubernetes.version.minor),
      minor: cluster.kubernetes.version.minor,
      replacesProxy: hasOwnProxies && manifests != nil,
      keepsOthers: keepsOthers,
      sharedKeys: sharedKeys
    )
  }

  /// The objects of the spec, by the stage that applies them.
  ///
  /// With `hasForeignDNS` Kubewright's own DNS is left out.
  func wanted(hasForeignDNS: Bool, keeping: [String] = []) throws -> [Stage: [APIObject]] {
    let own = ClusterObjects.all(cluster, keeping: keeping).map {
      APIObject($0.content, reason: $0.reason)
    }
    // On EKS the operator may lack permission for the ConfigMap that lists the kinds of our
    // objects.
    guard let addons else { return own.isEmpty ? [:] : [.objects: own] }
    var objects: [Stage: [APIObject]] = [.objects: own]
    if let manifests {
      let rendered = try Addons.objects(addons, hasForeignDNS: hasForeignDNS)
      objects[.addons] = try ApplyOrder.sorted(rendered + cluster.presetObjects(addedTo: manifests))
    }
    return objects.mapValues { $0.map(\.asMember) }
  }

  /// Whether a service that Kubewright did not create has the cluster's DNS address.
  ///
  /// Such a DNS stays, unless the spec chooses one.
  func findsForeignDNS(_ api: KubernetesAPI?) async throws -> Bool {
    guard let api, addons != nil, cluster.addons.dns.type == nil else { return false }
    let address = cluster.network.dnsServiceAddress.description
    let services = try await api.get("/api/v1/namespaces/kube-system/services")?["items"]?.array
    return (services ?? []).contains { service in
      service["spec"]?["clusterIP"]?.string == address
        && service["metadata"]?["labels"]?[ApplySet.memberLabel] == nil
    }
  }

  private func serviceNetworks(_ api: KubernetesAPI?) async throws -> [APIObject] {
    guard let api, addons != nil else { return [] }
    let first: [CIDR] = ServiceNetwork.networks(of: try await api.get(ServiceNetwork.defaultPath))
    return ServiceNetwork.objects(cluster, beside: first).map {
      APIObject($0.content, reason: $0.reason).asMember
    }
  }

  private func method(at minor: Minor) -> ApplyMethod {
    Catalog.standard.has(.serverSideApply, at: minor) ? .serverSide : .merge
  }
}
