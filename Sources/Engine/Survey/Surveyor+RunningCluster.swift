// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
package import Facts
import Planner
import Resources
import Spec
import Transport
import Values

extension Surveyor {
  /// Checks that the keys of an existing cluster are there, because new ones would lock out its
  /// hosts.
  package func requireKeys(_ facts: [String: HostFacts]) throws {
    guard !state.hasAuthorities,
      let host = cluster.hosts.first(where: { facts[$0.name]?.manifestCluster == cluster.name })
    else { return }
    throw Failure(
      .state,
      host: host.name,
      "already belongs to \(cluster.name), but the keys of that cluster are not in \(state.pki)",
      remedy: facts.values.contains { $0.sharedState != nil }
        ? "run `kubewright state pull`" : StateFolder.waysToGetKeys
    )
  }

  /// Checks that nobody else has changed the cluster since this machine got the shared state.
  package func requireNewestState(_ facts: [String: HostFacts]) throws {
    // Only control planes keep it, and no worker may hold up a run.
    let versions = cluster.hosts(with: .controlPlane).compactMap { host in
      facts[host.name].flatMap { $0.manifestCluster == cluster.name ? $0.sharedState : nil }
    }
    if let newest = versions.max() { try state.requireNewest(newest) }
  }

  /// Reads the state of the running cluster; returns nil if no host belongs to it yet.
  ///
  /// API servers that do not answer are skipped, because this run may repair them. If none answers,
  /// the programs and files on the hosts count.
  ///
  /// - Throws: `Failures` with each change in the spec that would break the cluster.
  func runningCluster(
    _ facts: [String: HostFacts],
    _ clients: ClusterClients
  ) async throws -> RunningCluster? {
    guard cluster.hosts.contains(where: { facts[$0.name]?.manifestCluster == cluster.name }) else {
      try await checkEndpoint(nil, facts: facts)
      return nil
    }
    var running = RunningCluster()
    for (host, port) in apiServers(facts) {
      let answer = try await unlessDown {
        let address = try await clients.forwards.address(of: host, port: port)
        return try await clients.withAPI(at: address) {
          try await Self.ask($0, isFirst: running.nodes == nil)
        }
      }
      guard let answer else { continue }
      running.releases[host] = answer.release
      running.apiService = running.apiService ?? answer.apiService
      running.nodes = running.nodes ?? answer.nodes
      if running.apiServers.isEmpty { running.apiServers = answer.apiServers }
    }
    let answers = !running.releases.isEmpty
    running.etcd = try await etcdReleases(on: cluster.hosts(with: .etcd), facts, clients)
    if running.etcd.isEmpty, !hasRestoredData {
      // All members may move to other hosts.
      let others = cluster.hosts.filter { !$0.roles.contains(.etcd) }
      running.etcd = try await etcdReleases(on: others, facts, clients)
    }
    if !answers, !hasRestoredData { try await addInstallations(to: &running, facts) }
    if !hasRestoredData { try await addNewerServers(to: &running, facts) }
    // Adopted hosts have no manifest yet, but a kubelet.
    let new = facts.filter { _, found in
      found.manifestCluster == nil
        && !found.listening.contains { OpenPort.kubelet.ports.contains($0.port) }
    }
    let faults = running.faults(
      of: cluster,
      holders: Set(facts.filter { $0.value.manifestCluster == cluster.name }.keys),
      new: Set(new.keys)
    )
    guard faults.isEmpty else { throw Failures(faults) }
    try await checkEndpoint(answers ? clients : nil, facts: facts)
    // `departures` looks at former hosts itself.
    var known = cluster
    known.hosts += former.members.map(\.spec)
    for warning in running.warnings(of: known) { await events(.note("warning: \(warning)")) }
    return running
  }

  /// Returns the release of each member on `hosts` that answers.
  private func etcdReleases(
    on hosts: [HostSpec],
    _ facts: [String: HostFacts],
    _ clients: ClusterClients
  ) async throws -> [String: KubernetesVersion] {
    var releases: [String: KubernetesVersion] = [:]
    for host in hosts.map(\.name)
    where listening(on: host, facts).contains(where: { $0.port == 2379 }) {
      let release = try await unlessDown {
        try await clients.withEtcd(of: host) { KubernetesVersion(try await $0.version()) }
      }
      releases[host] = release ?? nil
    }
    return releases
  }

  /// Returns the hosts' pod subnets.
  ///
  /// Subnets stay the same while any host belongs to the cluster, or its data waits to be restored.
  /// After a reset, they are assigned again.
  func podSubnets(
    facts: [String: HostFacts],
    running: RunningCluster? = nil
  ) throws -> [String: PerFamily<CIDR>] {
    let isMade =
      try state.etcd().isFormed
      || facts.values.contains { $0.manifestCluster == cluster.name }
    let recorded = isMade ? try state.podSubnets() : [:]
    return try PodSubnets.allocate(
      for: cluster,
      recorded: recorded.merging(running?.podSubnets ?? [:]) { $1 },
      gone: running?.nodes.map { try gone(recorded.keys.sorted(), nodes: $0) } ?? []
    )
  }

  /// Returns those of `names` that are neither hosts of the spec nor nodes.
  ///
  /// Recorded hosts come last, because their machines may come back.
  private func gone(_ names: [String], nodes: [RunningCluster.Node]) throws -> [String] {
    let present = Set(cluster.hosts.map(\.name) + nodes.map(\.name))
    let known = try Set(state.knownHosts().map(\.name))
    let gone = names.filter { !present.contains($0) }
    return gone.filter { !known.contains($0) } + gone.filter(known.contains)
  }

  /// Returns the nodes that are not hosts of the spec.
  ///
  /// While no API server answers, these are the recorded ones, so that their routes stay.
  func otherNodes(
    facts: [String: HostFacts],
    running: RunningCluster? = nil
  ) throws -> [OtherNode] {
    guard facts.values.contains(where: { $0.manifestCluster == cluster.name }) else { return [] }
    let nodes = running?.nodes?.compactMap { node -> OtherNode? in
      guard let address = node.address, let subnet = node.podSubnet else { return nil }
      return OtherNode(name: node.name, address: address, podSubnet: subnet)
    }
    return cluster.otherNodes(in: try nodes ?? state.otherNodes())
  }

  private func checkEndpoint(_ clients: ClusterClients?, facts: [String: HostFacts]) async throws {
    let check = EndpointCheck(cluster: cluster, fleet: fleet)
    guard let warning = try await check.warning(clients, facts: facts) else { return }
    await events(.note("warning: \(warning)"))
  }

  /// The answers of an API server; only `release` is not the same on all of them.
  private struct Answer: Sendable {
    var release: KubernetesVersion?
    var apiService: IPAddress?
    var apiServers: [IPAddress] = []
    var nodes: [RunningCluster.Node]?
  }

  private static func ask(_ api: KubernetesAPI, isFirst: Bool) async throws -> Answer {
    var answer = Answer()
    answer.release = try await api.get("/version")?["gitVersion"]?.string
      .flatMap(KubernetesVersion.reported)
    guard isFirst else { return answer }
    let service = try await api.get("/api/v1/namespaces/default/services/kubernetes")
    answer.apiService = service?["spec"]?["clusterIP"]?.string.flatMap(IPAddress.init)
    answer.apiServers = try await api.serverAddresses()
    answer.nodes = try await api.nodes().map { node in
      RunningCluster.Node(
        name: node.name,
        address: node.internalIP.flatMap { PerFamily(text: $0) },
        podSubnet: node.podCIDR.flatMap { PerFamily(text: $0) },
        kubelet: KubernetesVersion.reported(node.kubeletVersion),
        isReady: node.ready
      )
    }
    return answer
  }

  /// Adds what the hosts have installed, whatever roles the spec gives them.
  private func addInstallations(
    to running: inout RunningCluster,
    _ facts: [String: HostFacts]
  ) async throws {
    let hosts = facts.filter { $0.value.manifestCluster == cluster.name }
    // Before etcd has data, no API server has run, and any spec will do.
    guard hosts.values.contains(where: { $0.paths.contains("/var/lib/etcd/member") }) else {
      return
    }
    let installed = try await installations(on: Array(hosts.keys))
    running.add(installed, of: cluster)
    guard installed.values.allSatisfy({ $0.apiServer == nil }) else { return }
    running.recorded = try state.etcd().release
  }

  /// Adds the API servers that were not asked or did not answer, if they run a newer minor.
  ///
  /// An interrupted upgrade may have reached only a host that loses its role now.
  private func addNewerServers(
    to running: inout RunningCluster,
    _ facts: [String: HostFacts]
  ) async throws {
    let others = cluster.hosts.map(\.name).filter { host in
      running.releases[host] == nil
        && listening(on: host, facts).contains { $0.program == APIServer.name }
    }
    guard !others.isEmpty, let newest = running.releases.values.max()?.minor else { return }
    for (host, found) in try await installations(on: others) {
      if let release = found.apiServer, release.minor > newest { running.releases[host] = release }
    }
  }

  private func installations(on hosts: [String]) async throws -> [String: Installation] {
    let found = try await fleet.each(of: hosts) { member in
      let result = try await member.transport.run(
        script: EstablishedHost.installationScript,
        deadline: .seconds(30),
        onLine: { _ in }
      )
      return Installation(result.standardOutput)
    }
    return found.compactMapValues { try? $0.get() }
  }

  /// The control-plane hosts of the cluster whose API server listens, and its port.
  ///
  /// The port of the spec may be a new one. It only counts if the host does not name its programs.
  private func apiServers(_ facts: [String: HostFacts]) -> [(host: String, port: Int)] {
    let wanted = cluster.controlPlane.port
    return cluster.hosts(with: .controlPlane).compactMap { host in
      let ports = listening(on: host.name, facts)
      let port =
        ports.first { $0.program == "kube-apiserver" } ?? ports.first { $0.port == wanted }
      return port.map { (host.name, $0.port) }
    }
  }

  /// The ports in use on a host; none if it does not belong to the cluster.
  private func listening(on host: String, _ facts: [String: HostFacts]) -> [ListeningPort] {
    guard let found = facts[host], found.manifestCluster == cluster.name else { return [] }
    return found.listening
  }

  /// Returns nil instead of an error.
  /// - Throws: only cancellation.
  func unlessDown<Result: Sendable>(
    _ ask: () async throws -> Result
  ) async throws -> Result? {
    do {
      return try await ask()
    } catch let error as CancellationError {
      throw error
    } catch {
      return nil
    }
  }
}
