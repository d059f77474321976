// SPDX-License-Identifier: Apache-2.0

import Addons
import Catalog
package import Components
package import Facts
package import Manifests
package import PKI
package import Planner
package import Releases
import Resources
package import Spec
package import Values

/// Derives the desired objects and nodes from the spec, the hosts, and a few values from the API.
package struct SpecObjects: Sendable {
  /// The values read from the API.
  ///
  /// `networks` has the networks of the default ServiceCIDR, if it was read. `minor` is nil if the
  /// API runs the spec's minor. `block` is the `RegistrationBlock`, which depends on the live nodes.
  package typealias Live = (
    hasForeignDNS: Bool, nodesWithRights: [String], networks: [CIDR]?, minor: Minor?,
    block: ClusterObject?
  )

  private let cluster: ClusterSpec
  /// The workers that the run leaves out.
  package let skippedNodes: Set<String>
  package let nodes: NodePlanner
  /// nil for an EKS cluster, which has its own add-ons.
  private let addons: AddonContext?
  /// Whether objects that were removed from the spec are kept.
  private let keepsOthers: Bool
  /// Whether Kubewright's kube-proxy services replace kubeadm's kube-proxy.
  let hasOwnProxies: Bool
  /// The hosts that lose their kubelet.
  package let retiring: [String]
  package var scope: PlanScope = .everything
  package var sharedKeys = SharedKeys()
  /// The only CAs that extension API servers may trust; nil if others may stay.
  package var authorities: PKIBundle?

  /// `managed` has the labels and taints that earlier runs set, by host name.
  ///
  /// `hosts` tells which images the nodes have without a registry. Nodes of `skipped` hosts stay as
  /// they are, and those of `absent` hosts do not exist.
  package init(
    cluster: ClusterSpec,
    pki: PKIBundle?,
    podSubnets: [String: PerFamily<CIDR>],
    managed: [String: ManagedNodeLabels],
    facts: [String: HostFacts],
    nodeNames: [String: String],
    hosts: [HostState],
    skipped: Set<String>,
    absent: Set<String>,
    keepsOthers: Bool
  ) {
    self.keepsOthers = keepsOthers
    let kubelet = ResourceID(kind: Unit.kind, name: "kubelet.service")
    retiring = hosts.filter { $0.changes.contains { $0.id == kubelet && $0.action == .remove } }
      .map(\.host)
    // A skipped host still needs kubeadm's kube-proxy. On EKS, kube-proxy belongs to AWS.
    hasOwnProxies =
      cluster.manages(.addons) && skipped.isEmpty && cluster.network.proxyMode != .none
      && facts.values.contains { $0.paths.contains(where: Probe.kubeadmFiles.contains) }
    self.cluster = cluster
    skippedNodes = skipped.intersection(cluster.hosts(with: .worker).map(\.name))
    let workers = cluster.hosts(with: .worker)
    let reached = Set(workers.map(\.name)).subtracting(skipped)
    let shellImages = hosts.filter { reached.contains($0.host) }
      .reduce(Set(ShellImage.usable)) { $0.intersection($1.preloadedImages) }
    addons = pki.map { pki in
      AddonContext(
        cluster: cluster,
        pki: pki,
        hasNameServer: facts.compactMapValues(\.hasNameServer),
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
      nodeNames: nodeNames,
      facts: facts
    )
  }

  package var hasAddons: Bool { addons != nil }

  /// Combines `releases` with the other objects; `manifests` is nil if they wait for another plan.
  package func desired(_ releases: [Release], beside manifests: [APIObject]?, _ live: Live) throws
    -> DesiredObjects
  {
    // If another DNS is detected, Kubewright's DNS objects are not pruned. The detected Service may
    // be Kubewright's own, recreated without its label.
    let others =
      live.hasForeignDNS ? try wanted(manifests, hasForeignDNS: false).values.flatMap(\.self) : []
    let wanted = try wanted(
      manifests,
      hasForeignDNS: live.hasForeignDNS,
      keeping: live.nodesWithRights
    )
    var derived: [ClusterObject] =
      live.networks.map { ServiceNetwork.objects(cluster, beside: $0) } ?? []
    if let block = live.block { derived.append(block) }
    let members: [APIObject] = derived.map { APIObject($0.content, reason: $0.reason).asMember }
    return DesiredObjects(
      own: (wanted[.objects] ?? []) + members,
      order: try ChartOrder(addons == nil ? [] : releases, beside: wanted[.addons] ?? []),
      pruning: addons == nil || manifests == nil
        ? .none : scope == .infrastructure ? .later : .now(except: others, charts: releases),
      handedOver: cluster.allCharts.filter(\.isHandedOver),
      method: method(at: live.minor ?? cluster.kubernetes.version.minor),
      minor: cluster.kubernetes.version.minor,
      replacesProxy: hasOwnProxies && manifests != nil && scope == .everything,
      keepsOthers: keepsOthers,
      sharedKeys: sharedKeys,
      authorities: authorities
    )
  }

  /// The objects of the spec, by the stage that applies them.
  ///
  /// With `hasForeignDNS` Kubewright's own DNS is left out.
  package func wanted(_ manifests: [APIObject]?, hasForeignDNS: Bool, keeping: [String] = []) throws
    -> [Stage: [APIObject]]
  {
    let access: [ClusterObject] = cluster.openGroups.flatMap { group in
      addons.flatMap { JoinAccess(group, of: cluster, pki: $0.pki) }?.objects ?? []
    }
    let own = (ClusterObjects.all(cluster, keeping: keeping) + access).map {
      APIObject($0.content, reason: $0.reason)
    }
    // EKS gets no ApplySet, because the operator may lack permission to write its ConfigMap.
    guard let addons else { return own.isEmpty ? [:] : [.objects: own] }
    var objects: [Stage: [APIObject]] = [.objects: own]
    if let manifests {
      let rendered = try Addons.objects(addons, hasForeignDNS: hasForeignDNS)
      objects[.addons] = ApplyOrder.sorted(rendered + manifests)
    }
    return objects.mapValues { $0.map(\.asMember) }
  }

  /// Whether a third-party DNS is kept, which is the case unless the spec chooses a DNS add-on.
  package var keepsForeignDNS: Bool { hasAddons && cluster.addons.dns.type == nil }

  /// Whether a service that Kubewright did not create has the cluster's DNS address.
  package func hasForeignDNS(in services: [JSONValue]) -> Bool {
    let address = cluster.network.dnsServiceAddress.description
    return services.map(ServiceView.init).contains {
      $0.clusterIP == address && $0.label(ApplySet.memberLabel) == nil
    }
  }

  private func method(at minor: Minor) -> ApplyMethod {
    Catalog.standard.has(.serverSideApply, at: minor) ? .serverSide : .merge
  }
}

extension HostState {
  /// The names of the images that the host loads from archives.
  fileprivate var preloadedImages: [String] {
    desired.flatMap { item -> [String] in
      guard case .image(let image) = item.resource else { return [] }
      return [image.reference] + image.aliases
    }
  }
}
