// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
package import Resources
package import Spec
package import Values

/// The state read from the state directory, the hosts and the cluster.
///
/// It is read in parts, and `with` returns a copy that has one more part. A part is nil until it is
/// read. The parts are declared in the order in which they are read, and dictionaries are keyed by
/// host name.
///
/// Shorthands such as `facts` and `hosts` are empty for a part that was not read. Before concluding
/// that something does not exist, check that its part is not nil.
package struct ObservedState: Sendable {
  @Boxed package private(set) var record: Record
  @Boxed package private(set) var machines: Machines?
  /// Never read for Amazon EKS, which manages its own credentials.
  @Boxed package private(set) var keys: Keys?
  @Boxed package private(set) var eksCluster: EKSCluster?
  @Boxed package private(set) var servers: Servers?
  @Boxed package private(set) var members: EtcdObservation?
  @Boxed package private(set) var upgradePath: UpgradePath
  @Boxed package private(set) var subnets: Subnets?
  package private(set) var resources: [HostState]?
  @Boxed package private(set) var comparison: Comparison?
  @Boxed package private(set) var leaving: Leaving?
  /// Read only if pods may have to move.
  @Boxed package private(set) var moves: Moves?
  /// The Services in the API; read only if the spec shrinks the service network or the node port
  /// range.
  package private(set) var services: [APIServerSettingChecks.Service]?
  /// The warnings from all parts read so far.
  package private(set) var warnings: [String] = []

  package init(_ cluster: ClusterSpec, record: Record) {
    self.record = record
    upgradePath = UpgradePath(cluster: cluster, route: [cluster])
  }

  package func with(_ cluster: ClusterSpec) -> Self { with(\.upgradePath.cluster, cluster) }
  package func with(_ record: Record) -> Self { with(\.record, record) }
  package func with(_ machines: Machines) -> Self { with(\.machines, machines) }
  package func with(_ keys: Keys?) -> Self { with(\.keys, keys) }
  package func with(_ eksCluster: EKSCluster) -> Self { with(\.eksCluster, eksCluster) }
  package func with(_ servers: Servers) -> Self { with(\.servers, servers) }
  package func with(_ members: EtcdObservation) -> Self { with(\.members, members) }
  package func with(_ upgradePath: UpgradePath) -> Self { with(\.upgradePath, upgradePath) }
  package func with(_ subnets: Subnets) -> Self { with(\.subnets, subnets) }
  package func with(_ comparison: Comparison) -> Self { with(\.comparison, comparison) }
  package func with(_ leaving: Leaving) -> Self { with(\.leaving, leaving) }
  package func with(_ moves: Moves) -> Self { with(\.moves, moves) }
  package func with(hosts: [HostState]) -> Self { with(\.resources, hosts) }
  package func with(services: [APIServerSettingChecks.Service]?) -> Self {
    with(\.services, services)
  }
  package func adding(warnings more: [String]) -> Self { with(\.warnings, warnings + more) }

  private func with<Part>(_ path: WritableKeyPath<Self, Part>, _ part: Part) -> Self {
    var copy: Self = self
    copy[keyPath: path] = part
    return copy
  }
}

extension ObservedState {
  /// The hosts whose resources were compared with the spec.
  package var hosts: [HostState] { resources ?? [] }

  /// Whether a part of the cluster does not answer, so that a later observed state may find more.
  package var isPartial: Bool {
    etcd?.isUnknown == true || comparison?.isPartial == true || leaving?.isPartial == true
  }

  /// The workers that this run changes and waits for.
  package var workers: [String] { names(with: .worker).filter { skipped[$0] == nil } }

  /// The control planes that this run changes and waits for.
  package var apiServers: [String] { names(with: .controlPlane).filter { skipped[$0] == nil } }

  package var outage: Outage { Outage(cluster, skipped) }

  /// The spec without the hosts that this run leaves out.
  package var working: ClusterSpec {
    var working = cluster
    working.hosts.removeAll { skipped[$0.name] != nil }
    return working
  }

  /// The skipped hosts that need attention, in the order of the spec; members that are gone do not.
  package var skippedFaults: [Failure] {
    cluster.hosts.compactMap { host in
      skipped[host.name].flatMap { host.kind.isGone(after: $0) ? nil : $0 }
    }
  }

  var goneMemberWarnings: [String] {
    let gone: [String] = cluster.members.filter { skipped[$0.name].map($0.kind.isGone) == true }
      .map(\.name)
    return gone.isEmpty
      ? [] : ["these members do not answer, and are skipped: \(NameList.of(gone))"]
  }

  /// The skipped workers that are known to have no node.
  package var absent: Set<String> {
    let left = Set(names(with: .worker).filter { skipped[$0] != nil })
    return running?.nodes.map { left.subtracting($0.map(\.name)) } ?? []
  }

  /// The release that the cluster runs; nil if that is unknown.
  package var release: KubernetesVersion? { running?.releases.values.min() }

  /// Whether an etcd member connects to its peers from a source address that is not its own.
  package var hasHiddenMember: Bool {
    cluster.hosts(with: .etcd).contains {
      (facts[$0.name] ?? recordedFacts[$0.name])?.hiddenAddresses?.contains($0.nodeIP) == true
    }
  }

  /// Whether anything differs from `cluster`.
  package var hasDifferences: Bool {
    !newCredentials.isEmpty || hosts.contains { !$0.changes.isEmpty }
      || objects.values.contains { !$0.isEmpty }
  }

  package func names(with role: Role) -> [String] { cluster.hosts(with: role).map(\.name) }

  package func nodeName(of host: String) -> String { facts[host]?.nodeName ?? host }

  /// Returns the host changes from the current desired state to `desired`.
  package func upgraded(to desired: [String: [StagedResource]]) -> [HostState] {
    hosts.map { host in
      let wanted = desired[host.host] ?? []
      let changes = HostScript.changes(
        from: host.desired.map(\.resource),
        to: wanted.map(\.resource)
      )
      return HostState(host: host.host, desired: wanted, observed: [:], changes: changes)
    }
  }

  /// The binaries that the host changes install.
  package var newBinaries: [String: [Binary]] {
    var binaries: [String: [Binary]] = [:]
    for host in hosts {
      for case .binary(let binary) in host.desired.map(\.resource)
      where host.changes.contains(where: { $0.id == binary.id }) {
        binaries[host.host, default: []].append(binary)
      }
    }
    return binaries
  }

  /// The facts of all hosts; for skipped hosts, those that an earlier run recorded.
  package var lastKnownFacts: [String: HostFacts] {
    recordedFacts.filter { skipped[$0.key] != nil }.merging(facts) { $1 }
  }

  /// Returns what a host has, or will have after the upgrades that are planned so far.
  package func installed(on host: String) -> [ManifestEntry] {
    let planned: [ManifestEntry] = desired(on: host).map {
      ManifestEntry(id: $0.resource.id, fields: $0.resource.body.manifestFields)
    }
    return planned.isEmpty ? manifests[host] ?? [] : planned
  }

  /// Returns the resources that a host should have.
  package func desired(on host: String) -> [StagedResource] {
    hosts.first { $0.host == host }?.desired ?? []
  }
}
