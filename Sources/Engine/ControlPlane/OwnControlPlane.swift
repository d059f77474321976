// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Planner
import Spec
import Values

/// A control plane on hosts of the spec, whose keys are in the state folder.
struct OwnControlPlane: ControlPlane {
  let cluster: ClusterSpec
  let credentials: PKIOutcome
  let podSubnets: [String: PerFamily<CIDR>]
  let otherNodes: [OtherNode]
  let etcd: EtcdPlan?
  var release: KubernetesVersion?
  let steps: [ClusterSpec]
  let etcdRecord: EtcdRecord
  let clients: ClusterClients
  let store: any CredentialStore
  var hasExpired = false
  var hasHiddenMember = false
  var nodes: Set<String>?

  var authority: Digest? { credentials.bundle.owner }
  var newCredentials: [String] { credentials.changes.map(\.description) }

  func context(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts,
    shared: SharedFiles,
    binaries: [String: BinaryFile],
    registryFiles: RegistryFiles
  ) -> HostContext {
    HostContext(
      cluster: cluster,
      host: host,
      facts: facts,
      pki: credentials.bundle,
      podSubnets: podSubnets,
      shared: shared,
      binaries: binaries,
      etcdInitialCluster: etcdRecord.initialClusters[host.name],
      etcdIdentity: etcdRecord.phase == .none ? nil : etcdRecord.identity,
      hasHiddenMember: hasHiddenMember,
      registryFiles: registryFiles
    )
  }

  func save(in state: StateFolder) throws {
    try store.save(credentials)
    try state.record(podSubnets: podSubnets)
    try state.record(otherNodes: otherNodes)
    if let etcd { try state.record(etcd: etcd.record) }
    try state.write(try kubeconfig().reveal(), to: "admin.conf")
  }

  func kubeconfig() throws -> Sensitive {
    guard let admin = credentials.bundle.leaves[.admin] else {
      throw Failure(
        .state,
        "the admin certificate is not in the state folder",
        remedy: "run `kubewright up` first"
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

  func connectionCheck(of host: String) -> ConnectionCheck? { nil }

  func faults(of host: HostState, isNode: Bool) -> [Failure] { [] }

  func joinCheck(on member: Fleet.Member) async throws -> JoinCheck? { nil }
}

extension Surveyor {
  func ownControlPlane(_ facts: [String: HostFacts]) async throws -> OwnControlPlane {
    await events(.phase("credentials"))
    let credentials = try await credentials(facts)
    let clients = clients(credentials)
    let running = try await runningCluster(facts, clients)
    let steps = try await steps(from: running, facts)
    let found = try await EtcdObserver(cluster: cluster, state: state, fleet: fleet)
      .observe(facts, clients, events)
    let etcd = try EtcdPlan(steps[0], found, forRestore: acceptsLostData)
    return OwnControlPlane(
      cluster: cluster,
      credentials: credentials,
      podSubnets: try podSubnets(facts: facts, running: running),
      otherNodes: try otherNodes(facts: facts, running: running),
      etcd: etcd,
      release: running?.releases.values.min(),
      steps: steps,
      etcdRecord: etcd.record,
      clients: clients,
      store: inputs.credentials,
      hasExpired: try !inputs.credentials.expiredAuthorities(isReplaced: true).isEmpty,
      hasHiddenMember: hasHiddenMember(facts),
      nodes: running?.nodes.map { Set($0.map(\.name)) }
    )
  }

  /// The control plane for hosts with these facts, without contacting them or the cluster.
  func draftedOwn(_ facts: [String: HostFacts]) async throws -> OwnControlPlane {
    let credentials = try await credentials(facts)
    return OwnControlPlane(
      cluster: cluster,
      credentials: credentials,
      podSubnets: try podSubnets(facts: facts),
      otherNodes: try otherNodes(facts: facts),
      etcd: nil,
      steps: [cluster],
      etcdRecord: try state.etcd(),
      clients: clients(credentials),
      store: inputs.credentials,
      hasHiddenMember: hasHiddenMember(facts)
    )
  }

  private func hasHiddenMember(_ facts: [String: HostFacts]) -> Bool {
    cluster.hosts(with: .etcd).contains { host in
      facts[host.name]?.hiddenAddresses?.contains(host.nodeIP) == true
    }
  }

  /// Drafts the credentials, unless the hosts already trust others.
  private func credentials(_ facts: [String: HostFacts]) async throws -> PKIOutcome {
    try requireKeys(facts)
    let credentials = try await inputs.credentials.draft(cluster: cluster)
    for warning in credentials.warnings { await events(.note("warning: \(warning)")) }
    let ca = credentials.bundle.owner
    if let fault = Preflight.foreignCA(cluster, facts: facts, ca: ca) { throw fault }
    // A restore brings the keys of its data.
    guard !acceptsLostData, !hasRestoredData else { return credentials }
    try requireUsedKeys(credentials.bundle, facts)
    let isNew = credentials.changes.contains {
      if case .newEncryptionKey = $0 { true } else { false }
    }
    if let fault = Preflight.missingSecretsKey(cluster, facts: facts, isKeyNew: isNew) {
      throw fault
    }
    return credentials
  }

  /// Checks that the state folder has the keys which the control planes use, as far as they answer.
  /// - Throws: `Failure` (`state`).
  package func requireUsedKeys() async throws {
    let servers = cluster.hosts(with: .controlPlane).map(\.name)
    let facts = try await fleet.each(of: servers, read).compactMapValues { try? $0.get().facts }
    try requireUsedKeys(try await inputs.credentials.load(cluster: cluster).bundle, facts)
  }

  private func requireUsedKeys(_ bundle: PKIBundle, _ facts: [String: HostFacts]) throws {
    let keys = bundle.encryptionKeys.map { Digest(of: $0.secret.reveal()) }
    if let fault = Preflight.lostSecretsKey(cluster, facts: facts, keys: keys) { throw fault }
    let tokenKeys = bundle.tokenKeys.map { Digest(of: $0) }
    if let fault = Preflight.lostTokenKey(cluster, facts: facts, keys: tokenKeys) { throw fault }
  }

  func recordedOwn() async throws -> OwnControlPlane {
    let credentials = try await inputs.credentials.load(cluster: cluster)
    return OwnControlPlane(
      cluster: cluster,
      credentials: credentials,
      podSubnets: try state.podSubnets(),
      otherNodes: try state.otherNodes(),
      etcd: nil,
      steps: [cluster],
      etcdRecord: EtcdRecord(),
      clients: clients(credentials),
      store: inputs.credentials
    )
  }

  private func clients(_ credentials: PKIOutcome) -> ClusterClients {
    ClusterClients(
      cluster: cluster,
      pki: credentials.bundle,
      forwards: PortForwards(fleet: fleet),
      simulated: inputs.servers
    )
  }
}
