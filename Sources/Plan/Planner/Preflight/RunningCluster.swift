// SPDX-License-Identifier: Apache-2.0

import Components
package import Spec
package import Values

/// The state of a running cluster, as far as its API servers report it.
///
/// It rejects changes to the spec that would break the cluster.
package struct RunningCluster: Sendable, Equatable {
  /// A node in the API.
  package struct Node: Sendable, Equatable {
    package var name: String
    package var address: PerFamily<IPAddress>?
    package var podSubnet: PerFamily<CIDR>?
    /// The release of its kubelet.
    package var kubelet: KubernetesVersion?
    package var isReady: Bool
    /// The taints that keep pods away, without those of Kubernetes itself.
    package var taints: Set<String> = []
    package var isSchedulable = true
    /// Whether Kubewright has cordoned it.
    package var isCordonedByRun = false
    /// How many pods its kubelet accepts.
    package var maxPods: Int?
    package var engine: RuntimeEngine?
    package var providerID: String?

    package init(
      name: String,
      address: PerFamily<IPAddress>? = nil,
      podSubnet: PerFamily<CIDR>? = nil,
      kubelet: KubernetesVersion? = nil,
      isReady: Bool = false
    ) {
      self.name = name
      self.address = address
      self.podSubnet = podSubnet
      self.kubelet = kubelet
      self.isReady = isReady
    }
  }

  /// The release of each API server, by host name; falls back to the newest kubelet's release.
  package var releases: [String: KubernetesVersion]
  /// The release of the last complete run, if no host has an API server that could report a
  /// release.
  ///
  /// Another operator may have upgraded since, so this value is only used to reject older minors.
  package var recorded: KubernetesVersion?
  /// The release that each etcd member runs, by host name.
  package var etcd: [String: KubernetesVersion]
  /// The address of the `kubernetes` Service, which is the first address of the service network.
  package var apiService: IPAddress?
  /// The networks of the ServiceCIDR `kubernetes`; none before Kubernetes 1.33.
  package var serviceNetworks: [CIDR] = []
  /// The addresses of all API servers that run for the cluster.
  package var apiServers: [IPAddress] = []
  /// The nodes in the API; nil if no API server answered.
  package var nodes: [Node]?
  /// The host whose API server has listed the nodes.
  package var answeringServer: String?
  /// The pods' DNS server, if no API server answered and no host is configured with the spec's
  /// service network.
  package var dnsServer: IPAddress?
  /// Whether all API servers are on hosts that lose the role.
  package var movesControlPlane = false
  /// The Ready nodes, as listed by an API server whose host is losing the role.
  ///
  /// It is nil if such servers listen, but none lists the nodes.
  package var readyAtPreviousServer: [String]? = []
  /// The command that restores a host's snapshot from before the upgrade.
  var wayBack: String?

  package init(
    releases: [String: KubernetesVersion] = [:],
    etcd: [String: KubernetesVersion] = [:],
    apiService: IPAddress? = nil,
    nodes: [Node]? = nil
  ) {
    self.releases = releases
    self.etcd = etcd
    self.apiService = apiService
    self.nodes = nodes
  }

  /// The nodes' pod subnets, by node name; they are immutable in the API.
  package var podSubnets: [String: PerFamily<CIDR>] {
    Dictionary(
      (nodes ?? []).compactMap { node in node.podSubnet.map { (node.name, $0) } },
      uniquingKeysWith: { first, _ in first }
    )
  }

  // MARK: Faults

  /// Returns an error for each change in the spec that would break the cluster.
  ///
  /// `holders` are the cluster's hosts that may have been renamed; `new` hosts were never in the
  /// cluster.
  package func faults(
    of cluster: ClusterSpec,
    holders: Set<String>,
    new: Set<String> = []
  ) -> [Failure] {
    releaseFaults(cluster) + etcdFaults(cluster) + serviceFaults(cluster)
      + nameFaults(cluster, holders: holders) + twinFaults(cluster, new: new)
  }

  /// Returns errors for a downgrade, because an older minor cannot read what a newer one wrote to
  /// etcd.
  private func releaseFaults(_ cluster: ClusterSpec) -> [Failure] {
    let wanted = cluster.kubernetes.version
    let restore: String =
      wayBack.map { "roll back, and lose all changes since the upgrade began: \($0)" }
      ?? "run `kubewright restore` with a backup from before the upgrade"
    func fault(_ host: String?, _ running: KubernetesVersion) -> Failure? {
      guard wanted.minor < running.minor else { return nil }
      return Failure(
        .preflight,
        host: host,
        (host == nil ? "the cluster last ran" : "runs")
          + " Kubernetes \(running), which cannot go back to \(wanted)",
        why: "an older minor cannot read the data that a newer minor wrote to etcd"
          + (host == nil ? "; the release is from state.json in the state directory" : ""),
        remedy: Remedy("\(.setRelease(running.minor)) or later, or \(restore)")
      )
    }
    let faults = releases.sorted { $0.key < $1.key }.compactMap { fault($0, $1) }
    guard faults.isEmpty, let recorded, let last = fault(nil, recorded) else { return faults }
    return [last]
  }

  private func etcdFaults(_ cluster: ClusterSpec) -> [Failure] {
    let wanted = Etcd.version(for: cluster)
    guard let newest = etcd.values.max(), newest.minor > wanted.minor else { return [] }
    return [
      Failure(
        .preflight,
        "etcd \(newest) cannot go back to \(wanted)",
        why: "an older minor does not start with the data of a newer one",
        remedy: "set etcd.version to \(newest) or a later release of \(newest.minor)"
      )
    ]
  }

  /// Returns an error if the first address of the service network changes.
  ///
  /// Certificates and the cluster's DNS address are derived from it, so this is an error even if
  /// the new network contains the old one.
  private func serviceFaults(_ cluster: ClusterSpec) -> [Failure] {
    let network = cluster.network
    let why: String
    if let apiService, apiService != network.apiServiceAddress {
      why = "the service kubernetes has the address \(apiService), not \(network.apiServiceAddress)"
    } else if let dnsServer {
      why = "pods use the DNS server \(dnsServer), not \(network.dnsServiceAddress)"
    } else {
      return []
    }
    return [
      Failure(
        .preflight,
        "network.serviceCIDR \(network.serviceCIDR) is not the cluster's service network",
        why: why,
        remedy:
          "restore the previous serviceCIDR: the service network of a running cluster cannot change"
      )
    ]
  }

  private func nameFaults(_ cluster: ClusterSpec, holders: Set<String>) -> [Failure] {
    cluster.hosts.compactMap { host in
      guard holders.contains(host.name),
        nodes?.contains(where: { $0.name == host.name }) == false,
        let previous = unknownNodes(cluster).first(where: { $0.address?.first == host.nodeIP })
      else { return nil }
      return ImmutableSettingChecks.renamed(previous.name, to: host.name, in: cluster)
    }
  }

  /// Returns an error for each new machine that has the name of a Ready node at another address.
  ///
  /// Two kubelets with one name would both run the pods of that node.
  private func twinFaults(_ cluster: ClusterSpec, new: Set<String>) -> [Failure] {
    (nodes ?? []).filter { $0.isReady && new.contains($0.name) }.compactMap { node in
      guard let address = node.address,
        let host = cluster.hosts.first(where: { $0.name == node.name }),
        !address.all.contains(host.nodeIP)
      else { return nil }
      return Failure(
        .preflight,
        host: host.name,
        "is a new machine, but the node with this name still runs on \(address.first)",
        why: "both machines would run its pods",
        remedy:
          "give the new machine another name; or shut the previous machine down permanently, and "
          + "wait a minute until its node is no longer Ready"
      )
    }
  }

  // MARK: Warnings

  /// Returns a warning for each node and API server that is not on a host of the spec.
  package func warnings(of cluster: ClusterSpec) -> [String] {
    nodeWarnings(cluster) + serverWarnings(cluster)
  }

  private func serverWarnings(_ cluster: ClusterSpec) -> [String] {
    // A host that gets a new address in this run still has its old one in the API.
    let names = Set(cluster.hosts.map(\.name))
    let previous = (nodes ?? []).filter { names.contains($0.name) }.compactMap { $0.address?.first }
    let addresses = Set(cluster.hosts.map(\.nodeIP) + previous)
    return apiServers.filter { !addresses.contains($0) }.sorted().map { address in
      "an API server of the cluster runs on \(address), which is not a host of the spec: clients still "
        + "use it, and upgrades skip it; to remove it, run `kubewright reset -f OLD.yaml --host NAME` with a spec "
        + "that has the host, or `systemctl stop kube-apiserver; systemctl disable kube-apiserver` there"
    }
  }

  private func nodeWarnings(_ cluster: ClusterSpec) -> [String] {
    unknownNodes(cluster).map { node in
      let name = TerminalText.escape(node.name)
      if let host = node.successor(in: cluster) {
        return "the node \(name) is not a host of the spec, and \(host.name) has its address: `up` "
          + "deletes that node once it is not Ready, and \(host.name) answers"
      }
      return
        "the node \(name) is not a host of the spec: it stays in the cluster and keeps its credentials; "
        + "to remove it, run `kubewright reset -f OLD.yaml --host \(name)` with a spec that has it, or "
        + "`kubectl delete node \(name)` if the host is gone, which strands its local volumes"
    }
  }

  func unknownNodes(_ cluster: ClusterSpec) -> [Node] {
    let names = Set(cluster.hosts.map(\.name))
    return (nodes ?? []).filter { !names.contains($0.name) }.sorted { $0.name < $1.name }
  }
}
