// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Planner
import Spec
import Values

/// A control plane on hosts of the spec, whose credentials are in the state directory.
struct SelfManagedControlPlane: ControlPlane {
  let clients: ClusterClients
  private let credentials: PKIOutcome
  private let stateReader: StateReader

  private var cluster: ClusterSpec { stateReader.cluster }

  private init(_ credentials: PKIOutcome, asking working: ClusterSpec, _ stateReader: StateReader) {
    self.credentials = credentials
    self.stateReader = stateReader
    clients = ClusterClients(
      cluster: working,
      pki: credentials.bundle,
      forwards: PortForwards(fleet: stateReader.fleet),
      simulated: stateReader.inputs.servers
    )
  }

  init(recordedBy stateReader: StateReader) async throws {
    let credentials = try await stateReader.store.loadForLogin(cluster: stateReader.cluster)
    self.init(credentials, asking: stateReader.cluster, stateReader)
  }

  static func read(
    _ source: ControlPlaneSource,
    after hosts: ObservedState,
    _ stateReader: StateReader
  )
    async throws -> (ObservedState, any ControlPlane)
  {
    if case .live = source { await stateReader.events(.reading("credentials")) }
    let credentials = try await stateReader.store.draft(cluster: stateReader.cluster)
    // Use only working hosts. Otherwise each request would wait for an unresponsive server.
    let found = Self(credentials, asking: hosts.working, stateReader)
    var observedState: ObservedState = hosts.with(found.keys)
    for warning in credentials.warnings { await stateReader.events(.note("warning: \(warning)")) }
    switch source {
    case .draft(let intent): try PreflightCheck.check(.keys, of: observedState, for: intent)
    case .live(let intent):
      try PreflightCheck.check(.keys, of: observedState, for: intent)
      observedState = try await ServerObserver(
        stateReader: stateReader,
        clients: found.clients,
        intent: intent
      )
      .observe(after: observedState, hasExpiredCA: found.hasExpiredCA(observedState))
    }
    return (try observedState.withPodSubnets(stateReader.state), found)
  }

  var keys: ObservedState.Keys? {
    var keys = ObservedState.Keys(
      authority: credentials.bundle.owner,
      secrets: credentials.bundle.encryptionKeys.map { Digest(of: $0.secret.reveal()) },
      tokens: credentials.bundle.tokenKeys.map { Digest(of: $0) },
      changes: credentials.changes.map(\.description)
    )
    for change in credentials.changes {
      switch change {
      case .newEncryptionKey: keys.isSecretsKeyNew = true
      case .newLeaf(.admin, _), .reissuedLeaf(.admin, _): keys.renewsAdmin = true
      default: continue
      }
    }
    for case .apiServer(let host) in credentials.bundle.borrowedLeaves {
      keys.borrowedNames[host] = credentials.bundle.leaves[.apiServer(host: host)]?.facts?.names
    }
    return keys
  }

  /// Returns whether a CA has expired.
  ///
  /// A lost CA with an expired API server certificate counts too, because it cannot renew that
  /// certificate.
  private func hasExpiredCA(_ observedState: ObservedState) throws -> Bool {
    try !stateReader.store.expiredAuthorities(isReplaced: true).isEmpty
      || observedState.recovery == .trusting
        && !credentials.bundle.servesOldPods(on: observedState.apiServers, of: cluster)
  }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials {
    HostCredentials(pki: credentials.bundle)
  }

  func save(_ observedState: ObservedState, in state: StateDirectory) throws {
    try stateReader.store.save(credentials)
    try state.update {
      $0.etcd = observedState.etcdRecord
      guard let subnets = observedState.subnets else { return }
      $0.podSubnets = subnets.pods
      $0.otherNodes = subnets.otherNodes
    }
    try state.write(try kubeconfig().reveal(), to: "admin.conf")
  }

  func kubeconfig() throws -> Sensitive {
    guard let admin = credentials.bundle.leaves[.admin] else {
      throw Failure(
        .state,
        "the admin certificate is not in the state directory",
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

extension ObservedState {
  /// Returns the observed state with the pod subnets of the hosts, and the other nodes.
  ///
  /// Subnets stay the same while any host belongs to the cluster, or its data waits to be restored.
  /// After a reset, they are assigned again.
  func withPodSubnets(_ state: StateDirectory) throws -> ObservedState {
    let record = try state.read()
    let isInstalled = facts.values.contains { $0.manifestCluster == cluster.name }
    let recorded = isInstalled || record.etcd.isFormed ? record.podSubnets : [:]
    let present = Set(cluster.hosts.map(\.name) + (running?.nodes ?? []).map(\.name))
    let gone = running?.nodes == nil ? [] : recorded.keys.sorted().filter { !present.contains($0) }
    // The subnets of recorded hosts are reassigned last, because their machines may come back.
    let known = Set(record.hosts.map(\.name))
    // While no API server answers, the recorded nodes keep their routes.
    let last: [RunningCluster.Node] = (isInstalled ? record.otherNodes : []).map {
      RunningCluster.Node(name: $0.name, address: $0.address, podSubnet: $0.podSubnet)
    }
    let reported: ReportedNodes = ReportedNodes(
      running?.nodes ?? last,
      in: cluster,
      recorded: recorded,
      addresses: Dictionary(record.hosts.map { ($0.name, $0.nodeIP) }) { $1 },
      removed: state.distrusted.union((record.removedHosts ?? [:]).keys)
    )
    let pods = try PodSubnets.allocate(
      for: cluster,
      recorded: reported.subnets,
      gone: gone.filter { !known.contains($0) } + gone.filter(known.contains)
    )
    let moved: [String] = reported.others.filter { node in
      record.otherNodes.contains { $0.name == node.name && $0.address != node.address }
    }.map {
      "the node \(TerminalText.escape($0.name)) reports the new address \($0.address), and the routes "
        + "and firewalls of all hosts will use it"
    }
    return with(Subnets(pods: pods, otherNodes: reported.others))
      .adding(warnings: reported.warnings + moved)
  }
}
