// SPDX-License-Identifier: Apache-2.0

import Addons
import Catalog
package import Charts
import ClusterAPI
package import Components
package import Facts
package import Manifests
package import Planner
import Resources
package import Spec
package import Values

/// Compares the objects in the API with the spec, and applies the differences.
package struct ObjectPlanner: Sendable {
  package let cluster: ClusterSpec
  /// The objects of `spec.manifests`; nil if another upgrade follows, after which add-ons change.
  let manifests: [APIObject]?
  /// Empty if another upgrade follows.
  private let charts: [Chart]
  /// Whether the run leaves out hosts.
  private let lacksHosts: Bool
  let nodes: NodePlanner
  let clients: ClusterClients
  /// nil for an EKS cluster, which has its own add-ons.
  private let addons: AddonContext?
  /// Whether objects stay that the spec no longer has.
  private let keepsOthers: Bool
  /// Whether our own kube-proxies replace those of kubeadm.
  let hasOwnProxies: Bool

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
    // A host that is left out still needs kubeadm's. On EKS, kube-proxy belongs to AWS.
    hasOwnProxies =
      cluster.manages(.addons) && skipped.isEmpty && cluster.network.proxyMode != .none
      && facts.values.contains { $0.paths.contains(where: Probe.kubeadmSettings.contains) }
    self.cluster = cluster
    self.manifests = manifests
    self.charts = manifests == nil ? [] : charts
    lacksHosts = !skipped.isEmpty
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

  /// Returns the differences by stage, or all objects if no API server runs yet.
  /// - Throws: `Failures` (`invalidInput`) for objects that the API server rejects.
  package func changes(apiMayRun: Bool) async throws -> [Stage: [ObjectChange]] {
    guard apiMayRun else { return try await all }
    // Operators who join workers to EKS may lack permission for the API, so use it only if needed.
    guard try !nodes.isEmpty || !wanted(hasForeignDNS: true).isEmpty else { return [:] }
    do {
      return try await clients.withAnyAPI { api in
        async let patches = nodes.changes(api)
        let (comparison, order) = try await comparison(api)
        var changes = try comparison.changes(in: order)
        changes[.nodes] = try await patches
        return changes
      }
    } catch let failure as Failure where failure.kind == .unreachable {
      // `up` cannot repair the API of EKS.
      if addons == nil { return [:] }
      // Earlier stages repair the API server. Applying an unchanged object again is harmless.
      return try await all.mapValues { changes in
        changes.map { change in
          guard change.action == .create else { return change }
          var change = change
          change.summary = "if it is missing: the API does not answer yet"
          return change
        }
      }
    }
  }

  /// Returns how add-ons and manifests in an API of `release` differ from the spec; none if it does
  /// not answer.
  ///
  /// It may lack some of their kinds and fields until it has the release of the spec.
  func laterChanges(from release: KubernetesVersion) async throws -> [ObjectChange] {
    do {
      return try await clients.withAnyAPI { api in
        let (comparison, order) = try await comparison(api, by: method(at: release.minor))
        return comparison.lines(in: order, expected: [])
      }
    } catch is Failure { return [] }
  }

  /// Applies the differences of `stage`; removes only objects that `agreed`, its plan, removes.
  ///
  /// `timeout` is for each hook and rollout of a chart.
  package func apply(
    _ stage: Stage,
    agreed: [ObjectChange],
    timeout: Duration,
    events: @escaping EventSink
  ) async throws {
    try await clients.withAnyAPI { api in
      if stage == .addons, !charts.isEmpty {
        let others = try wanted(hasForeignDNS: try await findsForeignDNS(api))[.addons] ?? []
        try await ChartApplication(
          renderer: renderer(beside: others),
          others: others,
          method: method(at: cluster.kubernetes.version.minor),
          timeout: timeout,
          lacksHosts: lacksHosts,
          api: api,
          events: events
        ).run()
      }
      switch stage {
      case .objects, .addons: try await applyObjects(of: stage, agreed, api, events)
      case .nodes: try await nodes.apply(api, events: events)
      case .prepare, .etcd, .controlPlane, .workers: return
      }
    }
  }

  private func applyObjects(
    of stage: Stage,
    _ agreed: [ObjectChange],
    _ api: KubernetesAPI,
    _ events: @escaping EventSink
  ) async throws {
    let poll = ObjectApplication.kindsPoll(events)
    while true {
      let comparison = try await comparison(api, upTo: stage).comparison
      let application = ObjectApplication(comparison: comparison, events: events)
      // Only now, charts may have added kinds to the ApplySet.
      if stage == .addons, !charts.isEmpty { try await application.apply(.objects, api) }
      try await application.apply(stage, api)
      guard stage == .addons else { return }
      guard try await application.awaitsKinds(poll) else {
        return try await application.remove(agreed, api)
      }
    }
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
    return try await clients.withAnyAPI { api in
      let others = try wanted(hasForeignDNS: try await findsForeignDNS(api))[.addons] ?? []
      return try await order(of: others, api).objects
    }
  }

  private func renderer(beside others: [APIObject]) -> ChartRenderer {
    ChartRenderer(charts, version: cluster.kubernetes.version, beside: others)
  }

  /// Renders the charts, and puts them among `others`, the objects of add-ons and manifests.
  private func order(of others: [APIObject], _ api: KubernetesAPI?) async throws -> ChartOrder {
    try ChartOrder(try await renderer(beside: others).releases(on: api), beside: others)
  }

  /// Compares the objects up to the stage `last`; `method` is nil for that of the spec's release.
  ///
  /// The kinds of later ones may need pods, which the stages in between repair.
  func comparison(
    _ api: KubernetesAPI,
    upTo last: Stage = .addons,
    by method: ApplyMethod? = nil
  ) async throws -> (comparison: ObjectComparison, order: ChartOrder) {
    let hasForeignDNS = try await findsForeignDNS(api)
    // Our own DNS stays beside another: somebody may have made its service again, without our
    // label.
    let others = hasForeignDNS ? try wanted(hasForeignDNS: false).values.flatMap(\.self) : []
    var wanted = try wanted(hasForeignDNS: hasForeignDNS)
    // Charts are not rendered for earlier stages, because their lookups may need pods too.
    let order =
      try last == .addons
      ? await order(of: wanted[.addons] ?? [], api) : ChartOrder([], beside: wanted[.addons] ?? [])
    wanted[.addons] = wanted[.addons].map { _ in order.objects.map(\.asMember) }
    var comparison = try await ObjectComparison(
      wanted: wanted,
      upTo: last,
      pruning: addons == nil || manifests == nil
        ? .none
        : keepsOthers || last < .addons ? .later : .now(except: others, charts: cluster.charts),
      method: method ?? self.method(at: cluster.kubernetes.version.minor),
      minor: cluster.kubernetes.version.minor,
      api
    )
    if hasOwnProxies, manifests != nil, last == .addons {
      try await comparison.removeKubeadmProxy(api)
    }
    return (comparison, order)
  }

  /// The objects of the spec, by the stage that applies them.
  ///
  /// With `hasForeignDNS` Kubewright's own DNS is left out.
  func wanted(hasForeignDNS: Bool) throws -> [Stage: [APIObject]] {
    let own = ClusterObjects.all(cluster).map { APIObject($0.content, reason: $0.reason) }
    // On EKS the operator may lack permission for the ConfigMap that lists the kinds of our
    // objects.
    guard let addons else { return own.isEmpty ? [:] : [.objects: own] }
    var objects: [Stage: [APIObject]] = [.objects: own]
    if let manifests {
      let rendered = try Addons.objects(addons, hasForeignDNS: hasForeignDNS)
      objects[.addons] = ApplyOrder.sorted(rendered + manifests)
    }
    return objects.mapValues { $0.map(\.asMember) }
  }

  /// Whether a service that Kubewright did not create has the cluster's DNS address.
  ///
  /// Such a DNS stays, unless the spec chooses one.
  private func findsForeignDNS(_ api: KubernetesAPI) async throws -> Bool {
    guard addons != nil, cluster.addons.dns.type == nil else { return false }
    let address = cluster.network.dnsServiceAddress.description
    let services = try await api.get("/api/v1/namespaces/kube-system/services")?["items"]?.array
    return (services ?? []).contains { service in
      service["spec"]?["clusterIP"]?.string == address
        && service["metadata"]?["labels"]?[ApplySet.memberLabel] == nil
    }
  }

  private func method(at minor: Minor) -> ApplyMethod {
    Catalog.standard.has(.serverSideApply, at: minor) ? .serverSide : .merge
  }

  private var all: [Stage: [ObjectChange]] {
    get async throws {
      let wanted = try wanted(hasForeignDNS: false)
      var changes = wanted.mapValues { $0.map(ObjectChange.creation) }
      if let others = wanted[.addons] {
        changes[.addons] = try await order(of: others, nil).changes(ObjectChange.creation)
      }
      changes[.nodes] = try nodes.all
      return changes
    }
  }
}
