// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Facts
import PKI
import Planner
import Spec
import Values

/// A control plane on hosts of the spec, whose keys are in the state folder.
struct OwnControlPlane: ControlPlane {
  let clients: ClusterClients
  private let credentials: PKIOutcome
  private let surveyor: Surveyor

  private var cluster: ClusterSpec { surveyor.cluster }

  init(_ source: ControlPlaneSource, _ survey: inout Survey, _ surveyor: Surveyor) async throws {
    let (cluster, state, store, events) = (
      surveyor.cluster, surveyor.state, surveyor.store, surveyor.events
    )
    if case .live = source { await events(.phase("credentials")) }
    self.surveyor = surveyor
    credentials =
      try await source == .recorded
      ? store.loadForLogin(cluster: cluster) : store.draft(cluster: cluster)
    // Each request would wait for a server that does not answer.
    clients = ClusterClients(
      cluster: survey.working,
      pki: credentials.bundle,
      forwards: PortForwards(fleet: surveyor.fleet),
      simulated: surveyor.inputs.servers
    )
    survey.add(credentials)
    guard source != .recorded else { return }
    for warning in credentials.warnings { await events(.note("warning: \(warning)")) }
    if case .live(let intent) = source {
      try Refusal.check(.keys, of: survey, for: intent)
      // A lost CA cannot renew an expired certificate either.
      let servers: [LeafName] = survey.apiServers.map { .apiServer(host: $0) }
      survey.hasExpiredCA =
        try !store.expiredAuthorities(isReplaced: true).isEmpty
        || survey.recovery == .trusting && cluster.pki.userAuthorities == nil
          && credentials.bundle.borrowedLeaves.isDisjoint(with: servers)
      try await addRunningCluster(to: &survey, for: intent)
    } else if case .draft(let intent) = source {
      try Refusal.check(.keys, of: survey, for: intent)
    }
    try survey.addPodSubnets(state)
  }

  private func addRunningCluster(to survey: inout Survey, for intent: Intent) async throws {
    let (state, fleet, events, facts) = (
      surveyor.state, surveyor.fleet, surveyor.events, survey.facts
    )
    async let members = EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(facts, clients, events)
    let reader = ClusterReader(cluster: cluster, facts: facts, fleet: fleet, clients: clients)
    async let connections: Void = reader.connect()
    survey.running = try await reader.read(
      recorded: survey.etcdRecord.release,
      isRestored: intent == .startRestored
    )
    try Refusal.check(.runningCluster, of: survey, for: intent)
    // A restore has a step of its own for lost nodes.
    if intent == .up || intent == .rotate { survey.lostNodes = survey.displacedNodes }
    if !survey.formerAddresses.isEmpty {
      survey.warnings += IdentityChecks.copyWarnings(survey, recorded: (try? state.facts()) ?? [:])
    }
    // Right after a restore, one API server runs, and it lists the nodes and servers of the past.
    let isServed: Bool = survey.running?.nodes != nil && intent != .startRestored
    let endpoint = try await EndpointCheck(cluster: survey.working, fleet: fleet)
      .warning(isServed ? clients : nil, facts: facts)
    // Control planes use their own API servers.
    survey.isEndpointBroken = endpoint?.host.map { !survey.apiServers.contains($0) } ?? false
    // The API lists a server's former address until its lease ends.
    let former = Set(survey.formerAddresses.values)
    survey.running?.apiServers.removeAll(where: former.contains)
    // `FormerHosts` looks at those that have left the spec.
    var known = cluster
    known.hosts += surveyor.former.members.map(\.spec)
    for warning in [endpoint?.description].compactMap(\.self)
      + (isServed ? survey.running?.warnings(of: known) ?? [] : [])
    {
      await events(.note("warning: \(warning)"))
    }
    if let running = survey.running {
      let workers = Set(survey.names(with: .worker).filter { facts[$0] != nil })
      var releases: [KubernetesVersion] = []
      for minor in running.minors(to: cluster.kubernetes.version.minor, workers: workers).dropLast()
      {
        releases.append(try await release(of: minor, running))
      }
      survey.route = running.steps(to: cluster, through: releases)
      survey.postponeDefaultEtcd()
      try Refusal.check(.route, of: survey, for: intent)
    }
    try await connections
    var found = try await members
    found.outage = survey.outage
    let etcd = try EtcdPlan(survey.route[0], found)
    (survey.etcd, survey.etcdRecord, survey.isPartial) = (etcd, etcd.record, etcd.isUnknown)
  }

  /// Returns the release of a minor that an upgrade passes.
  private func release(of minor: Minor, _ running: RunningCluster) async throws -> KubernetesVersion
  {
    // An interrupted upgrade ends with the release that it began with.
    if let begun = running.releases.values.filter({ $0.minor == minor }).max() { return begun }
    if let newestPatch = surveyor.inputs.newestPatch { return newestPatch(minor) }
    do {
      return try await surveyor.artifacts.newestPatch(
        of: minor,
        sources: cluster.artifacts.sources.map(ArtifactSource.init),
        progress: surveyor.artifactEvents
      )
    } catch var failure as Failure where failure.kind == .artifact {
      failure.why = "Kubernetes is upgraded one minor at a time"
      failure.recommend(
        "add a source that has \(minor) to spec.artifacts.sources, or \(.setRelease(minor)) and run up first"
      )
      throw failure
    }
  }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials {
    HostCredentials(pki: credentials.bundle)
  }

  func save(_ survey: Survey, in state: StateFolder) throws {
    try surveyor.store.save(credentials)
    try state.update {
      ($0.podSubnets, $0.otherNodes, $0.etcd) = (
        survey.podSubnets, survey.otherNodes, survey.etcdRecord
      )
    }
    try state.write(try kubeconfig().reveal(), to: "admin.conf")
  }

  func kubeconfig() throws -> Sensitive {
    guard let admin = credentials.bundle.leaves[.admin] else {
      throw Failure(
        .state,
        "the admin certificate is not in the state folder",
        remedy: "`kubewright certs renew --due` issues it again"
      )
    }
    return Kubeconfig.render(
      cluster: cluster.name,
      server: cluster.clientAddress.url,
      authority: credentials.bundle.authority(.cluster),
      user: "kubernetes-admin",
      credential: admin
    )
  }
}

extension Survey {
  fileprivate mutating func add(_ credentials: PKIOutcome) {
    authority = credentials.bundle.owner
    secretsKeys = credentials.bundle.encryptionKeys.map { Digest(of: $0.secret.reveal()) }
    tokenKeys = credentials.bundle.tokenKeys.map { Digest(of: $0) }
    newCredentials = credentials.changes.map(\.description)
    for change in credentials.changes {
      switch change {
      case .newEncryptionKey: isSecretsKeyNew = true
      case .newLeaf(.admin, _), .reissuedLeaf(.admin, _): renewsAdmin = true
      default: continue
      }
    }
  }

  /// Adds the pod subnets of the hosts, and the other nodes.
  ///
  /// Subnets stay the same while any host belongs to the cluster, or its data waits to be restored.
  /// After a reset, they are assigned again.
  mutating func addPodSubnets(_ state: StateFolder) throws {
    let record = try state.read()
    let isInstalled = facts.values.contains { $0.manifestCluster == cluster.name }
    let recorded = isInstalled || record.etcd.isFormed ? record.podSubnets : [:]
    let present = Set(cluster.hosts.map(\.name) + (running?.nodes ?? []).map(\.name))
    let gone = running?.nodes == nil ? [] : recorded.keys.sorted().filter { !present.contains($0) }
    // Recorded hosts lose their subnets last, because their machines may come back.
    let known = Set(record.hosts.map(\.name))
    podSubnets = try PodSubnets.allocate(
      for: cluster,
      recorded: recorded.merging(running?.podSubnets ?? [:]) { $1 },
      gone: gone.filter { !known.contains($0) } + gone.filter(known.contains)
    )
    let nodes = running?.nodes?.compactMap { node -> OtherNode? in
      guard let address = node.address else { return nil }
      return OtherNode(name: node.name, address: address, podSubnet: node.podSubnet)
    }
    // While no API server answers, the recorded nodes keep their routes.
    otherNodes = cluster.otherNodes(in: nodes ?? (isInstalled ? record.otherNodes : []))
  }
}
