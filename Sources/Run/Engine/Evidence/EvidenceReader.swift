// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Components
import Facts
package import Findings
import PKI
import Planner
import Platform
import Spec
import Values

/// Collects the evidence for a diagnosis; it changes nothing, and skips anything that does not answer.
package struct EvidenceReader: Sendable {
  let stateReader: StateReader
  let limit: Duration
  let facts: [String: HostFacts]
  let cluster: ClusterSpec

  /// A service that takes longer than `limit` counts as unresponsive.
  package init(_ stateReader: StateReader, limit: Duration) throws {
    self.stateReader = stateReader
    self.limit = limit
    facts = try stateReader.state.facts()
    cluster = stateReader.cluster.withAddresses(facts)
  }

  /// Returns the evidence, and the nodes by host name.
  ///
  /// `withProbes`: whether to try a new pod and connections to pods, if nothing else is broken.
  package func read(withProbes: Bool = false) async throws -> (
    evidence: Evidence, nodes: [String: NodeStatus]
  ) {
    var login = Response<ClusterClients>.unasked
    if stateReader.state.exists {
      login = try await Response(within: limit * 12) {
        try await stateReader.recordedControlPlane().clients
      }
    }
    async let probed: [String: HostFacts] = probe()
    var evidence = Evidence(cluster, hosts: try await hosts(login.value))
    // Ask again: an etcd member may have reported a leader before it noticed the loss of the hosts
    // that have timed out since.
    for (index, first) in evidence.hosts.enumerated()
    where first.member.value?.hasLeader == true && evidence.reachesOnlyMinority {
      guard let member = stateReader.fleet[first.name] else { continue }
      evidence.hosts[index] = (try? await host(first.spec, member, login.value)) ?? first
      evidence.hosts[index].strayData = first.strayData
    }
    addConflicts(to: &evidence, try await probed)
    evidence.tokenKeys = ((try? PKIStore(directory: stateReader.state.pki).tokenKeys()) ?? []).map {
      Digest(of: $0)
    }
    var nodes: [String: NodeStatus] = [:]
    if case .failed(let failure) = login { evidence.api = .failed(failure) }
    if let clients = login.value {
      nodes = try await addAPI(to: &evidence, clients)
      try await addJoinFaults(to: &evidence, clients)
      try await addEKSAuthorities(to: &evidence, clients)
      try await addLeases(to: &evidence, clients)
      try await addReturnedHosts(to: &evidence, clients)
      try await addVolumes(to: &evidence, clients)
      if withProbes { try await addProbes(to: &evidence, clients) }
    }
    evidence.failedChecks = stateReader.state.failedChecks
    try await addLogs(to: &evidence)
    return (evidence, nodes)
  }

  /// Collects evidence from the etcd hosts by script only, without calling etcd or the API.
  package func members() async throws -> [HostEvidence] {
    let specs: [HostSpec] = cluster.hosts(with: .etcd)
    let found = try await stateReader.fleet.each(of: specs.map(\.name)) {
      try await host($0.spec, $0, nil)
    }
    return specs.map { (try? found[$0.name]?.get()) ?? HostEvidence($0) }
  }

  /// Returns the faults of the named hosts.
  ///
  /// It contacts no other host, and queries the API only for these hosts' nodes.
  func faults(of names: [String], _ clients: ClusterClients) async throws -> [String: [HostFault]] {
    let specs: [HostSpec] = cluster.hosts.filter { names.contains($0.name) }
    async let answer = Response(within: limit * 6) {
      try await clients.withAnyAPI { api in
        try await APIReader(api: api, clients: clients, limit: limit)
          .read(only: specs.filter { $0.roles.contains(.worker) }.map { nodeName($0.name) })
      }
    }
    async let probed: [String: HostFacts] = probe(names)
    let found = try await stateReader.fleet.each(of: names) { member in
      try await host(specs.first { $0.name == member.spec.name } ?? member.spec, member, clients)
    }
    let reading: APIReader.Reading? = try await answer.value
    let hosts: [HostEvidence] = specs.map { spec in
      var host: HostEvidence = (try? found[spec.name]?.get()) ?? HostEvidence(spec)
      if case .failure(let failure) = found[spec.name] { host.answer = .failed(failure) }
      host.node = reading?.nodes[nodeName(spec.name)]?.evidence
      return host
    }
    var evidence: Evidence = Evidence(cluster, hosts: hosts)
    addConflicts(to: &evidence, try await probed)
    if let reading { evidence.api = .given(reading.api) }
    return evidence.faultsByHost
  }

  func nodeName(_ host: String) -> String { facts[host]?.nodeName ?? host }

  private func hosts(_ clients: ClusterClients?) async throws -> [HostEvidence] {
    async let strays = EtcdObserver(
      cluster: cluster,
      state: stateReader.state,
      fleet: stateReader.fleet
    )
    .strays()
    let specs = Dictionary(cluster.hosts.map { ($0.name, $0) }) { $1 }
    let found = try await stateReader.fleet.each {
      try await host(specs[$0.spec.name] ?? $0.spec, $0, clients)
    }
    let data = try await strays
    return cluster.hosts.map { spec in
      var host = (try? found[spec.name]?.get()) ?? HostEvidence(spec)
      if case .failure(let failure) = found[spec.name] { host.answer = .failed(failure) }
      host.strayData = data[spec.name]
      return host
    }
  }

  private func host(_ spec: HostSpec, _ member: Fleet.Member, _ clients: ClusterClients?)
    async throws -> HostEvidence
  {
    let start = Int(Timestamp.now().seconds)
    let script = HostSample.script(for: spec, in: cluster, limit: limit)
    let output = try await member.output(of: script, within: limit + .seconds(30))
    var host = HostEvidence(spec)
    host.answer = .given(
      HostSample(output, during: start...max(start, Int(Timestamp.now().seconds)))
    )
    guard let clients else { return host }
    if host.runs("kube-proxy") == true {
      let sync = try await Response(within: limit) {
        try await member.access.proxySync(in: cluster.network)
      }
      switch sync.value {
      case .pending, .silent: host.serviceRules = .pending
      case .failed: host.serviceRules = .failed
      case .synced, .unknown, nil: break
      }
    }
    if host.runs("etcd") == true {
      let quota = Etcd.sizeLimit(of: cluster, on: facts[spec.name]?.architecture ?? .amd64)
      host.member = try await Response(within: limit) {
        try await clients.withEtcd(of: spec.name) { try await $0.evidence(quota: quota) }
      }
    }
    if var alarmed = host.member.value, alarmed.isCorrupt, alarmed.hasLeader {
      alarmed.hash = try await Response(within: limit * 12) { try await member.etcdHash() }.value
      host.member = .given(alarmed)
    }
    if host.runs("kube-apiserver") == true {
      host.server = try await Response(within: limit) {
        let answer = try await clients.withAPI(of: spec.name) { try await $0.readiness() }
        guard answer.ready else { throw Failure(.step, answer.detail) }
      }
    }
    return host
  }

  private func addAPI(to evidence: inout Evidence, _ clients: ClusterClients) async throws
    -> [String: NodeStatus]
  {
    let ready = evidence.hosts.first { $0.server.value != nil }?.name
    let servers = evidence.hosts.filter { $0.spec.roles.contains(.controlPlane) }
    // Try the API even if SSH to a control plane host fails, because its API server may still work.
    guard ready != nil || servers.isEmpty || servers.contains(where: { $0.fault != nil }) else {
      return [:]
    }
    let names = cluster.hosts.map { nodeName($0.name) }
    let running = Set(
      evidence.hosts.filter { $0.runs("kubelet") == true }.map { nodeName($0.name) }
    )
    let answer = try await Response(within: limit * 6) {
      func read(_ api: KubernetesAPI) async throws -> APIReader.Reading {
        try await APIReader(api: api, clients: clients, limit: limit).read(names, running: running)
      }
      guard let ready else { return try await clients.withAnyAPI(read) }
      return try await clients.withAPI(of: ready, read)
    }
    if case .failed(let failure) = answer { evidence.api = .failed(failure) }
    guard let reading = answer.value else { return [:] }
    evidence.api = .given(reading.api)
    evidence.unchecked = reading.unchecked
    var nodes: [String: NodeStatus] = [:]
    for (index, name) in names.enumerated() {
      evidence.hosts[index].node = reading.nodes[name]?.evidence
      nodes[evidence.hosts[index].name] = reading.nodes[name]?.status
    }
    return nodes
  }

  private func addVolumes(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    guard evidence.api.value != nil else { return }
    let silent: Set<String> = Set(evidence.hosts.filter { $0.sample?.hangs != false }.map(\.name))
    let answer: Response<VolumeCheck.Result> = try await Response(within: limit * 6) {
      try await VolumeCheck(stateReader, clients, limit: limit).run(without: silent)
    }
    if let why = answer.error { evidence.unchecked.append("local volumes (\(why))") }
    guard let found = answer.value else { return }
    evidence.volumes = found.volumes
    evidence.lostVolumes = found.lost
    evidence.unchecked += found.unknown.sorted { $0.key < $1.key }.map {
      "local volumes on \($0.key) (\($0.value.cause))"
    }
  }

  private func addEKSAuthorities(to evidence: inout Evidence, _ clients: ClusterClients)
    async throws
  {
    guard let membership = clients.eks?.membership, let spec = cluster.controlPlane.eks else {
      return
    }
    let answer = try await Response(within: .seconds(15)) {
      try await EKSAuthority.published(for: membership, spec)
    }
    guard let published = answer.value.map({ TrustBundle($0) }) else {
      evidence.unchecked.append("whether EKS has a new CA (\(answer.error ?? ""))")
      return
    }
    let workers: [String] = evidence.hosts.filter { $0.runs("kubelet") == true }.map(\.name)
    let files = try await stateReader.fleet.each(of: workers) {
      try await $0.output(of: Shell.command(["head", "-c", "65536", EKSKubeconfig.authorityPath]))
    }
    for (index, host) in evidence.hosts.enumerated() {
      guard let text = try? files[host.name]?.get(), !text.isEmpty else { continue }
      evidence.hosts[index].eksAuthorities = (TrustBundle(text), published)
    }
  }

  private func addJoinFaults(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    let outside = evidence.hosts.filter { $0.runs("kubelet") == true && $0.node?.isReady != true }
    let found = try await stateReader.fleet.each(of: outside.map(\.name)) {
      try await JoinCheck(on: $0, clients, nodeName: nodeName($0.spec.name))?.findings ?? []
    }
    for (index, host) in evidence.hosts.enumerated() {
      evidence.hosts[index].joinFaults = (try? found[host.name]?.get()) ?? []
    }
  }
}

extension Response {
  /// - Throws: only cancellation.
  init(within limit: Duration, _ ask: @escaping @Sendable () async throws -> Value) async throws {
    do {
      let silence = Failure(.deadline, "no answer within \(limit.components.seconds) s")
      self = try await withDeadline(limit, ask).map(Self.given) ?? .failed(silence)
    } catch {
      try Task.checkCancellation()
      self = .failed(error as? Failure ?? Failure(.step, "\(error)"))
    }
  }
}

extension EtcdAPI {
  fileprivate func evidence(quota: Int) async throws -> MemberEvidence {
    let status = try await status()
    var member = MemberEvidence(metrics: try await metrics(), quota: quota)
    member.hasLeader = status.hasLeader
    member.usedSize = status.usedSize
    member.isFull = status.isFull
    member.isCorrupt = status.isCorrupt
    // An etcd learner does not serve this request.
    if status.hasLeader { member.peers = (try? await members())?.flatMap(\.peerURLs) ?? [] }
    return member
  }
}
