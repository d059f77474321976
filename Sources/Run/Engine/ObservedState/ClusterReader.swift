// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
import Manifests
import Planner
import Spec
import Values

/// Reads the releases, networks and nodes of a running cluster.
///
/// API servers that do not answer are skipped, because this run may repair them. If none answers,
/// the values come from the binaries and files on the hosts.
struct ClusterReader {
  private let cluster: ClusterSpec
  /// The facts of the hosts that belong to the cluster.
  private let facts: [String: HostFacts]
  private let fleet: Fleet
  private let clients: ClusterClients

  init(cluster: ClusterSpec, facts: [String: HostFacts], fleet: Fleet, clients: ClusterClients) {
    self.cluster = cluster
    self.fleet = fleet
    self.clients = clients
    self.facts = facts.filter { $1.manifestCluster == cluster.name }
  }

  /// Reads the running cluster; returns nil if no host belongs to it yet.
  ///
  /// `recorded` is the release of the last run. With `isRestored`, releases come only from servers
  /// that answer, not from installed binaries.
  func read(recorded: KubernetesVersion? = nil, isRestored: Bool = false) async throws
    -> RunningCluster?
  {
    guard !facts.isEmpty else { return nil }
    async let members = etcdReleases(on: cluster.hosts(with: .etcd))
    async let servers = releases(on: cluster.hosts(with: .controlPlane)) { host in
      try await withServer(on: host) { try await $0.release() }
    }
    var running = RunningCluster()
    if let overview = try await overview() {
      running = overview
      running.releases = try await servers
    }
    running.etcd = try await members
    guard !isRestored else {
      running.recorded = recorded
      return running
    }
    running.readyAtPreviousServer = try await readyAtPreviousServer()
    if running.etcd.isEmpty {
      // The spec may move all etcd members to new hosts, so also query hosts without the etcd role.
      running.etcd = try await etcdReleases(on: cluster.hosts.filter { !$0.roles.contains(.etcd) })
    }
    // Fall back to the installed binaries, but only if etcd has data. Without data, no API server
    // has ever run, so nothing restricts the spec.
    if running.releases.isEmpty,
      facts.values.contains(where: { $0.paths.contains("/var/lib/etcd/member") })
    {
      let installed = try await installations(on: Array(facts.keys))
      running.add(installed, of: cluster)
      if installed.values.allSatisfy({ $0.apiServer == nil }) { running.recorded = recorded }
    }
    // Check the remaining API servers too. An interrupted upgrade may have upgraded only a host
    // that now loses the control plane role.
    let unasked = facts.filter { host, found in
      running.releases[host] == nil && found.listening.contains { $0.binary == APIServer.name }
    }
    guard let newest = running.releases.values.max()?.minor else { return running }
    for (host, found) in try await installations(on: Array(unasked.keys)) {
      if let release = found.apiServer, release.minor > newest { running.releases[host] = release }
    }
    return running
  }

  /// Opens API connections in advance, so that the plan can compare built-in objects in parallel.
  func connect() async throws {
    guard let host = clients.cluster.hosts(with: .controlPlane).first else { return }
    _ = try await withServer(on: host.name) { api -> Bool? in
      await api.client.connect(12, asking: "/version")
      return true
    }
  }

  /// Returns the state that all API servers share, from the first server that answers.
  private func overview() async throws -> RunningCluster? {
    for host in cluster.hosts(with: .controlPlane) {
      let found = try await withServer(on: host.name) { api in
        async let service = api.get("/api/v1/namespaces/default/services/kubernetes")
        async let servers = api.serverAddresses()
        async let networks = api.get(ServiceNetwork.defaultPath)
        var running = RunningCluster()
        running.answeringServer = host.name
        running.nodes = try await api.nodes().map(RunningCluster.Node.init)
        running.apiService = try await service.map(ServiceView.init)?.clusterIP
          .flatMap(IPAddress.init)
        running.serviceNetworks = ServiceNetwork.networks(of: try await networks)
        running.apiServers = try await servers
        return running
      }
      if let found { return found }
    }
    return nil
  }

  private func readyAtPreviousServer() async throws -> [String]? {
    // Match the process name, not the port: on other workers, haproxy listens on the same port.
    let previous: [HostSpec] = cluster.hosts.filter { host in
      !host.roles.contains(.controlPlane)
        && facts[host.name]?.listening.contains { $0.binary == APIServer.name } == true
    }
    for host in previous {
      guard let nodes = try await withServer(on: host.name, { try await $0.nodes() })
      else { continue }
      return nodes.filter(\.ready).map(\.name)
    }
    return previous.isEmpty ? [] : nil
  }

  /// Returns nil if the host has no API server that answers.
  private func withServer<Result: Sendable>(
    on host: String,
    _ ask: (KubernetesAPI) async throws -> Result?
  ) async throws -> Result? {
    // Prefer the port that kube-apiserver listens on, because the spec may have changed it. Use the
    // spec's port only if the host does not name its listening processes.
    let ports = facts[host]?.listening ?? []
    let port =
      ports.first { $0.binary == APIServer.name }
      ?? ports.first { $0.port == cluster.controlPlane.port }
    guard let port = port?.port else { return nil }
    return try await unlessDown {
      try await clients.withAPI(at: try await clients.forwards.address(of: host, port: port), ask)
    }.flatMap(\.self)
  }

  /// Returns the release of each member on `hosts` that answers.
  private func etcdReleases(on hosts: [HostSpec]) async throws -> [String: KubernetesVersion] {
    let members = hosts.filter { facts[$0.name]?.listening.contains { $0.port == 2379 } == true }
    return try await releases(on: members) { host in
      KubernetesVersion(try await clients.withEtcd(of: host) { try await $0.version() })
    }
  }

  private func releases(
    on hosts: [HostSpec],
    _ ask: @escaping @Sendable (String) async throws -> KubernetesVersion?
  ) async throws -> [String: KubernetesVersion] {
    try await fleet.each(of: hosts.map(\.name)) { try await ask($0.spec.name) }
      .compactMapValues { try? $0.get() }
  }

  private func installations(on hosts: [String]) async throws -> [String: InstalledCluster] {
    try await fleet.each(of: hosts) {
      InstalledCluster(try await $0.output(of: ImmutableHostSettings.installationScript))
    }
    .compactMapValues { try? $0.get() }
  }
}
