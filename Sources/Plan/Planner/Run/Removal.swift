// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Resources
package import Spec
package import Values

/// A host that is reset, and leaves the cluster.
package struct HostRemoval: Sendable {
  /// Whether the machine recorded under the host's name is this one or a replacement, with its
  /// `nodeIP`.
  package enum Holder: Sendable, Equatable {
    case unknown
    case same(IPAddress)
    case successor(IPAddress)
  }

  package let host: HostSpec
  @Boxed private(set) var facts: HostFacts
  /// The facts from an earlier run, which include the instance's EC2 name.
  @Boxed private(set) var recorded: HostFacts?
  /// Everything that the cluster put on the host.
  package let manifest: [ManifestEntry]
  package var holder: Holder = .unknown
  /// The addresses that the state directory records for other machines under other names.
  package var addressesOfOthers: Set<IPAddress> = []

  package init(_ host: HostSpec, facts: HostFacts, recorded: HostFacts?, manifest: [ManifestEntry])
  {
    self.host = host
    self.facts = facts
    self.recorded = recorded
    self.manifest = manifest
  }

  /// Whether the node and the records under the host's name belong to another machine.
  package var isReplaced: Bool { if case .successor = holder { true } else { false } }

  /// The peer URLs that the host's etcd member may have.
  ///
  /// A member keeps its recorded address until `up` has moved it to the address in the spec.
  fileprivate var peerURLs: [String] {
    var previous: HostSpec = host
    if case .same(let address) = holder, facts.addresses.contains(address) {
      previous.nodeIP = address
    }
    let taken: Set<IPAddress> = addressesOfOthers.subtracting(facts.addresses)
    return [previous, host].filter { !taken.contains($0.nodeIP) }.map { Etcd.peerURL(of: $0) }
      .distinct
  }

  /// Whether the host is a worker in the spec, or has lost that role but still has its kubelet.
  fileprivate var isWorker: Bool {
    host.roles.contains(.worker) || manifest.contains { $0.id == Planner.kubeletUnit }
  }

  /// Whether the host has anything to remove.
  ///
  /// Even without a manifest, an interrupted upload leaves a cache, and failed user data leaves its
  /// boot script.
  fileprivate var holdsAnything: Bool {
    !manifest.isEmpty
      || [HostScript.stateDirectory, HostScript.bootScript].contains(where: facts.paths.contains)
  }

  fileprivate var lines: [String] {
    let data = manifest.filter {
      $0.id.name.hasSuffix("/var/lib/etcd") && $0.fields.contains("@prior=D")
    }
    let boot = facts.paths.contains(HostScript.bootScript) ? [HostScript.bootScript] : []
    return ["\(manifest.count) items to remove, with their data"]
      + manifest.filter { $0.id.kind == Footprint.kind }.flatMap(Footprint.listing)
      + data.map { "etcd's data, which moves to \($0.id.name)/replaced-DATE" }
      + boot.map { "the boot script from user data: \($0)" }
  }
}

/// Removes hosts from a cluster that may continue without them.
///
/// Their pods move and their members leave etcd before the hosts are reset. Their nodes are deleted
/// afterwards.
package struct Removal {
  private let observedState: ObservedState
  private let hosts: [HostRemoval]

  package init(_ observedState: ObservedState) {
    self.observedState = observedState
    hosts = observedState.departures.filter(\.holdsAnything)
  }

  /// The nodes of the hosts, if the cluster continues without them.
  package var nodes: [String] { observedState.departures.compactMap { node(of: $0)?.name } }

  /// A drain step for each node, or the reason for skipping the drain.
  package var drains: [Step] {
    guard !nodes.isEmpty else { return [] }
    var decisions = DrainDecisions(
      observedState,
      leaving: Set(nodes + DrainSteps(observedState).leaving)
    )
    // `up` has made all other changes by now.
    decisions.expectAsInSpec(
      observedState.hosts.filter { !$0.changes.isEmpty }.map(\.host)
        + (observedState.objects[.nodes] ?? []).compactMap(\.host)
    )
    return hosts.flatMap { departure -> [Step] in
      guard let node = node(of: departure) else { return [] }
      return decisions.steps(for: [
        .init(host: departure.host.name, node: node.name, reason: .reset)
      ])
    }
  }

  /// The steps of `reset`, which does not wait for workloads because it may be a repair.
  var steps: [Step] { deleteLostNodes + steps(waits: false) }

  /// The steps that delete the Nodes of lost machines.
  ///
  /// They come before any wait, because disruption budgets and rollouts count the pods of a Node
  /// until it is deleted.
  @StepList var deleteLostNodes: [Step] {
    for node in lostNodes { on([node], .deleteNode(node, machine: nil)) }
  }

  @StepList private func steps(waits: Bool) -> [Step] {
    let drains = drains
    for departure in hosts {
      let name = [departure.host.name]
      let own: [Step] = drains.filter { $0.hosts == name }
      if waits { observedState.between(beforeRemovalOf: name) }
      waits ? observedState.countingReplicas(around: own, leaving: name) : own
      for url in departure.peerURLs where hasMember(departure) {
        on(name, .leaveEtcd(peerURL: url, asking: staying(.etcd)))
      }
    }
    if waits { observedState.between(beforeRemovalOf: drains.drained) }
    on(hosts.map(\.host.name), .reset)
    for departure in hosts {
      if let node = node(of: departure) {
        on([departure.host.name], .deleteNode(node.name, machine: node.machine))
      }
    }
  }

  /// The removal steps for hosts that have left the spec.
  ///
  /// Unreachable hosts stay in the state directory, because they may come back.
  @StepList var departure: [Step] {
    on(hosts.map(\.host.name), .begin(changes: 0))
    steps(waits: true)
    on(hosts.map(\.host.name), .record(.left))
  }

  /// The step that records the hosts as leaving.
  ///
  /// It comes before the etcd stage: once a host's member is removed, nothing else may show that
  /// the host must be wiped.
  @StepList var mark: [Step] { on(hosts.map(\.host.name), .record(.leaving)) }

  /// The step that gives the leaving hosts the addresses and routes of all nodes.
  ///
  /// It comes before new nodes start, because the leaving hosts serve traffic until the end of the
  /// run.
  var shareNodes: [Step] {
    let listing: [HostRemoval] = hosts.filter { departure in
      departure.manifest.contains { NodeLists.contains($0.id) }
    }
    return on(listing.map(\.host.name), .shareNodes)
  }

  /// The lines of the plan.
  var leaving: [LeavingHost] {
    let drained = drains.drained
    return hosts.map {
      let rest = consequences($0, isDrained: drained.contains($0.host.name))
      return LeavingHost(host: $0.host.name, removals: $0.lines + rest)
    }
      + lostNodes.map {
        LeavingHost(host: $0, removals: ["its node in the cluster, which no kubelet serves"])
      }
  }

  /// The data that is permanently lost with the hosts, and with the nodes of hosts that lose the
  /// role `worker`.
  var losses: [Loss] {
    let previous = observedState.disrupted.hosts(where: \.removesKubelet)
    return hosts.map { Loss(wiping: $0.host.name, by: $0.manifest) }
      + previous.map { Loss(nodeOf: $0) }
      + (observedState.moves?.strandedVolumes ?? [])
      + (observedState.nodes == nil ? previous : []).map {
        Loss(.strandedVolume, "local volumes of \($0)", detail: "if any: the API does not answer")
      }
  }

  /// The errors if resetting only some hosts would destroy the whole cluster.
  ///
  /// This applies even if the state directory lists etcd members elsewhere. It may predate a
  /// restore, and then mistake the restored hosts for previous ones.
  var faults: [Failure] {
    let holders: [String] = hosts.filter(\.facts.holdsEtcdData).map(\.host.name)
    guard observedState.etcdRecord.isFormed, !holders.isEmpty, staying(.etcd).isEmpty,
      observedState.departures.count < observedState.cluster.hosts.count
    else { return [] }
    let names: String = holders.joined(separator: ", ")
    let failure: Failure =
      hasMembersElsewhere
      ? Failure(
        .state,
        "the spec has etcd only on \(names), but \(observedState.stateDirectory) has it on other machines",
        why: "if the directory is outdated, this would delete the only data and snapshots",
        remedy: "use the newest spec and state directory; only if the cluster has been restored "
          + "elsewhere and works there, run `systemctl stop etcd && rm -r /var/lib/etcd/member` "
          + "on the machines that you want to reset"
      )
      : Failure(
        .preflight,
        "the cluster cannot continue without \(names)",
        why: "no other host has etcd's data and snapshots",
        remedy:
          "first give another host the role etcd, and run `kubewright up`; to remove the whole "
          + "cluster, remove lost hosts from the spec, and run `kubewright reset` without --host"
      )
    return [failure]
  }

  /// Whether the record has a member on a machine that is not reset.
  private var hasMembersElsewhere: Bool {
    let leaving: Set<String> = Set(
      observedState.departures.filter { !$0.isReplaced }.map(\.host.name)
    )
    return !leaving.isSuperset(of: observedState.etcdRecord.initialClusters.keys)
  }

  /// A warning if the cluster loses its data or its API.
  var warnings: [String] {
    guard !observedState.names(with: .etcd).isEmpty, staying(.etcd).isEmpty else {
      return apiWarnings
    }
    let isPart = observedState.departures.count < observedState.cluster.hosts.count
    let snapshots = HostSnapshot.advice(observedState.facts).map {
      "this also deletes etcd's snapshots; to keep the data, \($0)"
    }
    let loss: String =
      "no other host has etcd: the cluster loses everything in its API"
      + (isPart ? ", and stops on the other hosts too" : "")
    let arePrevious: Bool = hasMembersElsewhere && !hosts.contains(where: \.facts.holdsEtcdData)
    return [arePrevious ? nil : loss, snapshots].compactMap(\.self)
  }

  private var apiWarnings: [String] {
    guard keepsData else { return [] }
    if staying(.controlPlane).isEmpty {
      return [
        "no other host is a control plane: no pod moves, and the API is down until `kubewright up`"
      ]
    }
    let endpoint: String? = observedState.cluster.controlPlane.endpoint?.host
    return hosts.filter { $0.host.nodeIP.description == endpoint }.map {
      "controlPlane.endpoint leads only to \($0.host.name), so workers lose API access, and "
        + "services lose their endpoints: first change the endpoint, and run `kubewright up`"
    }
  }

  private func consequences(_ departure: HostRemoval, isDrained: Bool) -> [String] {
    var lines = hasMember(departure) ? ["its etcd member; the other members continue"] : []
    if let node = node(of: departure) {
      lines.append(
        node.machine == nil
          ? "its node in the cluster" + (isDrained ? ", after its pods have moved" : "")
          : "the node \(node.name) in the cluster, if you have permission"
      )
    }
    if case .successor(let address) = departure.holder {
      lines.append("the machine at \(address) has taken its name, and stays in the cluster")
    }
    if let own = observedState.authority, let trusted = departure.facts.clusterCA, trusted != own {
      lines.append("warning: it has the CA of a cluster other than \(observedState.stateDirectory)")
    }
    return lines
  }

  /// The Nodes to delete, including those of hosts that an interrupted reset has already wiped.
  private var lostNodes: [String] {
    let idle: [String] = (observedState.nodes ?? []).filter { !$0.isReady || $0.isCordonedByRun }
      .map(
        \.name
      )
    let left: [String] = observedState.departures.filter { !$0.holdsAnything }.compactMap(node(of:))
      .filter { $0.machine == nil && idle.contains($0.name) }.map { $0.name }
    return observedState.lostNodes + left
  }

  private func staying(_ role: Role) -> [String] {
    observedState.names(with: role).filter { name in
      !observedState.departures.contains { $0.host.name == name }
    }
  }

  private var keepsData: Bool {
    observedState.etcdRecord.isFormed && !staying(.etcd).isEmpty
  }

  /// Whether the host has an etcd member to remove from the remaining cluster.
  ///
  /// A host that has lost the role in the spec keeps its member until `up` runs.
  private func hasMember(_ departure: HostRemoval) -> Bool {
    keepsData && (departure.host.roles.contains(.etcd) || departure.facts.holdsEtcdData)
      && departure.holder != .successor(departure.host.nodeIP) && !departure.peerURLs.isEmpty
  }

  /// Returns the node to delete and, on EKS, the last part of its provider ID.
  private func node(of departure: HostRemoval) -> (name: String, machine: String?)? {
    let name = departure.host.name
    let now = departure.facts
    let known = departure.recorded
    guard let eks = observedState.cluster.controlPlane.eks else {
      let continues = keepsData && !staying(.controlPlane).isEmpty && !departure.isReplaced
      return continues && departure.isWorker ? (name, nil) : nil
    }
    guard eks.hybrid == nil else {
      // The recorded ID comes first: a host that has registered in Systems Manager again still has
      // its Node under the old ID.
      let node = (known?.managedInstance ?? now.managedInstance)?.id ?? name
      return (node, node)
    }
    let isSame = now.instance == nil || now.instance?.id == known?.instance?.id
    return (isSame ? known?.instance : now.instance).map { ($0.nodeName, $0.id) }
  }
}
