// SPDX-License-Identifier: Apache-2.0

import Addons
import Catalog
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
      !cluster.isEKS && skipped.isEmpty
      && facts.values.contains { $0.paths.contains(where: Probe.kubeadmSettings.contains) }
    self.cluster = cluster
    self.manifests = manifests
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

  /// Whether the spec's manifests contain the pod network.
  var bringsNetwork: Bool {
    cluster.needsPodNetwork && !cluster.isEKS && manifests?.isEmpty == false
  }

  /// Whether the user installs the pod network later, so that nodes cannot be Ready before.
  ///
  /// On EKS the manifests of the spec have no effect.
  package var awaitsNetwork: Bool {
    cluster.needsPodNetwork && (cluster.isEKS || manifests?.isEmpty == true)
  }

  /// Returns the differences by stage, or all objects if no API server runs yet.
  /// - Throws: `Failures` (`invalidInput`) for objects that the API server rejects.
  package func changes(apiMayRun: Bool) async throws -> [Stage: [ObjectChange]] {
    guard apiMayRun else { return try all }
    // Operators who join workers to EKS may lack permission for the API, so use it only if needed.
    guard try !nodes.isEmpty || !wanted(hasForeignDNS: true).isEmpty else { return [:] }
    do {
      return try await clients.withAnyAPI { api in
        let comparison = try await comparison(api)
        let faults = comparison.faults
        guard faults.isEmpty else { throw Failures(faults) }
        var changes = comparison.changes
        changes[.nodes] = try await nodes.changes(api)
        return changes
      }
    } catch let failure as Failure where failure.kind == .unreachable {
      // `up` cannot repair the API of EKS.
      if addons == nil { return [:] }
      // Earlier stages repair the API server. Applying an unchanged object again is harmless.
      return try all.mapValues { changes in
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
        try await comparison(api, by: method(at: release.minor)).changes[.addons] ?? []
      }
    } catch is Failure { return [] }
  }

  /// Applies the differences of `stage`; removes only objects that `agreed`, its plan, removes.
  package func apply(
    _ stage: Stage,
    agreed: [ObjectChange],
    events: @escaping EventSink
  ) async throws {
    try await clients.withAnyAPI { api in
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
    let what = "the cluster has the kinds of all objects"
    let poll = Poll(until: what, timeout: ObjectApplication.timeout, events)
    while true {
      let comparison = try await comparison(api, upTo: stage)
      let application = ObjectApplication(comparison: comparison, events: events)
      try await application.apply(stage, api)
      guard stage == .addons else { return }
      guard let fault = comparison.faults.first else {
        return try await application.remove(agreed, api)
      }
      // A workload among the manifests may still have to define the kinds of others.
      guard comparison.lacksKinds, try await poll.again(fault.what, after: .seconds(2)) else {
        throw Failures(comparison.faults)
      }
    }
  }

  /// The objects whose pods must run before `up` is done.
  func workloads() async throws -> [APIObject] {
    guard try wanted(hasForeignDNS: false)[.addons]?.isEmpty == false else { return [] }
    let hasForeignDNS = try await clients.withAnyAPI { try await findsForeignDNS($0) }
    return try wanted(hasForeignDNS: hasForeignDNS)[.addons] ?? []
  }

  /// Compares the objects up to the stage `last`; `method` is nil for that of the spec's release.
  ///
  /// The kinds of later ones may need pods, which the stages in between repair.
  func comparison(
    _ api: KubernetesAPI,
    upTo last: Stage = .addons,
    by method: ApplyMethod? = nil
  ) async throws -> ObjectComparison {
    let hasForeignDNS = try await findsForeignDNS(api)
    // Our own DNS stays beside another: somebody may have made its service again, without our
    // label.
    let others = hasForeignDNS ? try wanted(hasForeignDNS: false).values.flatMap(\.self) : []
    var comparison = try await ObjectComparison(
      wanted: try wanted(hasForeignDNS: hasForeignDNS),
      upTo: last,
      pruning: addons == nil || manifests == nil
        ? .none : keepsOthers || last < .addons ? .later : .now(except: others),
      method: method ?? self.method(at: cluster.kubernetes.version.minor),
      minor: cluster.kubernetes.version.minor,
      api
    )
    if hasOwnProxies, manifests != nil, last == .addons {
      try await comparison.removeKubeadmProxy(api)
    }
    return comparison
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
    return objects.mapValues { objects in
      objects.map { $0.labelled(ApplySet.memberLabel, ApplySet.id) }
    }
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
    get throws {
      var changes = try wanted(hasForeignDNS: false).mapValues { $0.map(ObjectChange.creation) }
      changes[.nodes] = try nodes.all
      return changes
    }
  }
}

extension ObjectChange {
  /// The creation of `object`.
  static func creation(_ object: APIObject) -> ObjectChange {
    ObjectChange(
      action: .create,
      name: object.title,
      summary: "new",
      diff: diff(of: object.title, from: nil, to: object.content),
      reason: object.reason
    )
  }

  /// The difference of two objects as YAML, without secrets.
  static func diff(of title: String, from old: JSONValue?, to new: JSONValue) -> String? {
    func bytes(_ object: JSONValue) -> [UInt8] {
      Array(ObjectText.yaml(ObjectText.withoutSetLabel(ObjectText.essence(of: object))).utf8)
    }
    return UnifiedDiff.text(old: old.map(bytes), new: bytes(new), path: title)
  }
}
