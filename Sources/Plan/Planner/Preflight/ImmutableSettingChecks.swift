// SPDX-License-Identifier: Apache-2.0

package import Components
import Facts
import Resources
package import Spec
package import Values

/// Rejects changes that would stop or disconnect all pods of a host, or delete etcd's data.
///
/// `up` would remove the old component from all hosts before it installs the new one.
package enum ImmutableSettingChecks {
  /// Returns the errors for a host that would change from `previous` to `wanted`.
  package static func faults(
    of host: String,
    in cluster: ClusterSpec,
    from previous: ImmutableHostSettings,
    to wanted: ImmutableHostSettings
  ) -> [Failure] {
    var faults: [Failure] = []
    if let old = previous.etcdDirectory, let new = wanted.etcdDirectory, old != new {
      faults.append(
        Failure(
          .preflight,
          host: host,
          "its profile cannot change while it is an etcd member",
          why: "etcd's data is in \(old), and would be in \(new)",
          remedy: "restore the host's profile, or run `kubewright reset --host \(host)` first"
            + cluster.caution(beforeResetOf: host)
        )
      )
    }
    if !cluster.manages(.servers), previous.etcdDirectory != nil {
      faults.append(
        Failure(
          .preflight,
          host: host,
          "has the data of a self-managed cluster, which would be deleted",
          why: "controlPlane.eks makes it a worker of Amazon EKS",
          remedy:
            "use other hosts; or run `kubewright backup -f OLD.yaml` and then "
            + "`kubewright reset -f OLD.yaml` with the previous spec"
        )
      )
    }
    guard let old = previous.engine, let new = wanted.engine else { return faults }
    if old != new {
      let isAlone = previous.etcdDirectory != nil && cluster.hosts(with: .etcd).count < 2
      faults.append(
        Failure(
          .preflight,
          host: host,
          "its pods run in \(old.rawValue), and would all stop if \(new.rawValue) replaced it",
          remedy: isAlone
            ? "this host has the cluster's only data: give another host the role etcd first, or use "
              + "`kubewright backup`, `kubewright reset` and `kubewright restore`"
            : "change one host at a time, and restore the others in the spec: run `kubewright reset "
              + "--host \(host)`, which moves its pods away, and then `kubewright up`"
        )
      )
    }
    guard cluster.manages(.allNodes) else { return faults }
    if let name = previous.nodeName, name != host {
      var fault = renamed(name, to: host, in: cluster)
      fault.why = "its kubelet.service has this name in --hostname-override"
      fault.remedy = "if somebody has edited that file, correct it; otherwise \(fault.remedy ?? "")"
      faults.append(fault)
    }
    return faults + networkFaults(of: cluster, from: previous, to: wanted)
  }

  /// Returns the error for renaming a node.
  ///
  /// The new node would keep the pod bridge of the old one, and no pod would start.
  static func renamed(_ node: String, to host: String, in cluster: ClusterSpec) -> Failure {
    // A reset under a name that the spec still has would drain and delete that host's node.
    let remedy: String =
      cluster.hosts.contains { $0.name == node }
      ? "correct the addresses in the spec; if it is a clone, run `kubewright reset --host \(host)`"
      : "restore its previous name; or run `kubewright reset --host` with that name, and rename it then"
    return Failure(
      .preflight,
      host: host,
      "is the node \(TerminalText.escape(node)) of this cluster, and a node cannot be renamed",
      remedy: remedy + cluster.caution(beforeResetOf: host)
    )
  }

  /// Returns the errors for changed network settings, which name no host because they apply to all.
  private static func networkFaults(
    of cluster: ClusterSpec,
    from previous: ImmutableHostSettings,
    to wanted: ImmutableHostSettings
  ) -> [Failure] {
    var faults: [Failure] = []
    if previous.podNetwork != wanted.podNetwork {
      // A preset installs no files on hosts, so its type is known only from the spec.
      let type = cluster.network.cni.preset == nil ? wanted.podNetwork : cluster.network.cni
      faults.append(
        Failure(
          .preflight,
          "network.cni.type \(type.rawValue) is not the cluster's pod network",
          why: previous.podNetwork == .none
            ? "its nodes use or wait for a pod network that you install"
            : "running pods use the network type \(previous.podNetwork.rawValue)",
          remedy:
            "restore the previous cni.type: the pod network of a running cluster cannot change; a "
            + "cluster without data can be recreated with `kubewright reset` and `kubewright up`"
        )
      )
    }
    if let backend = previous.backend, wanted.podNetwork == .flannel,
      (backend == .wireguard) != (cluster.network.flannelBackend == .wireguard)
    {
      faults.append(
        Failure(
          .preflight,
          "network.cni.backend \(cluster.network.flannelBackend.rawValue) is not the cluster's backend",
          why: "flannel leaves the routes and the tunnel of \(backend.rawValue) in place, so a "
            + "running cluster cannot switch to or from WireGuard",
          remedy: "restore the backend \(backend.rawValue); or run `kubewright backup` and "
            + "`kubewright reset`, and recreate the cluster"
        )
      )
    }
    if let domain = previous.domain, domain != cluster.network.dnsDomain {
      faults.append(
        Failure(
          .preflight,
          "network.dnsDomain \(cluster.network.dnsDomain) is not the cluster's domain",
          why: "running pods look for services in \(TerminalText.escape(domain))",
          remedy: "restore the previous dnsDomain: the domain of a running cluster cannot change"
        )
      )
    }
    return faults
  }

  /// Returns an error for each directory where a symlink is needed: `up` would stop there, because
  /// it never deletes a directory that it does not own.
  package static func directoryBlockers(of host: HostState) -> [Failure] {
    let removed = host.changes.filter { $0.action == .remove }.map(\.id)
    return host.desired.compactMap { item in
      guard case .link(let link) = item.resource,
        host.observed[link.id]?.attributes["type"] == Directory.kind,
        !removed.contains(ResourceID(kind: Directory.kind, name: link.path))
      else { return nil }
      return Failure(
        .preflight,
        host: host.host,
        "\(link.path) is a directory, and Kubewright needs a symlink to \(link.target) there",
        why: item.resource.reason,
        remedy:
          "stop the processes that use the directory, move it to \(link.target), and run "
          + "`ln -s \(link.target) \(link.path)`; if nobody needs it, delete it"
      )
    }
  }

  /// Returns the errors of all hosts that would lose their pods or data.
  package static func hostFaults(_ observedState: ObservedState) -> [Failure] {
    observedState.hosts.flatMap { host -> [Failure] in
      let previous = established(host, in: observedState)
      let wanted = ImmutableHostSettings(host.desired.map(\.resource.id))
      return faults(of: host.host, in: observedState.cluster, from: previous, to: wanted)
        + NodeChangeChecks(
          host: host,
          previous: previous,
          wanted: wanted,
          cluster: observedState.cluster
        )
        .faults
        + (observedState.eks.map {
          EKSChecks.faults(of: host, in: $0, isNode: previous.engine != nil)
        } ?? [])
    }.distinct
  }

  private static func established(_ host: HostState, in observedState: ObservedState)
    -> ImmutableHostSettings
  {
    let listed: [ResourceID] = (observedState.manifests[host.host] ?? []).map(\.id)
    var previous = ImmutableHostSettings(listed, observed: host.observed)
    guard !listed.contains(Planner.kubeletUnit),
      observedState.facts[host.host]?.manifestCluster == observedState.cluster.name,
      let node = observedState.running?.nodes?.first(where: { $0.name == host.host })
    else { return previous }
    // An adopted node's manifest lists no kubelet until the node is taken over, so its current
    // settings come from its files and its Node object.
    let ids: [ResourceID] = host.desired.map(\.resource.id)
    let found = ImmutableHostSettings(ids, observed: host.observed)
    guard found.engine != nil else { return previous }
    previous.engine = node.engine
    previous.domain = found.domain
    // An adopted cluster with switches may move to `bridge` or `vxlan`, because a switch reload
    // erases a manually configured network.
    let hasSwitches: Bool = observedState.cluster.hosts.contains { spec in
      observedState.facts[spec.name].map { spec.profile(by: $0) } == .eos
    }
    previous.podNetwork =
      hasSwitches && [.bridge, .vxlan].contains(found.podNetwork)
      ? found.podNetwork
      : ImmutableHostSettings(ids.filter { host.observed[$0]?.exists == true }).podNetwork
    return previous
  }

  /// Returns the changes in the spec that would break the running cluster.
  static func clusterFaults(_ observedState: ObservedState) -> [Failure] {
    // Adopted hosts have no manifest yet either, but their running kubelet shows that they are not
    // new.
    let new = observedState.facts.filter { _, found in
      found.manifestCluster == nil
        && !found.listening.contains { OpenPort.kubelet.ports.contains($0.port) }
    }
    // A machine that has joined under its present name was not renamed.
    let holders = observedState.facts.filter {
      $1.manifestCluster == observedState.cluster.name && $1.identity?.host != $0
    }
    var running: RunningCluster? = observedState.running
    running?.wayBack = HostSnapshot.wayBack(
      to: observedState.cluster.kubernetes.version.minor,
      observedState.facts
    )
    return running?.faults(
      of: observedState.cluster,
      holders: Set(holders.keys),
      new: Set(new.keys)
    ) ?? []
  }
}
