// SPDX-License-Identifier: Apache-2.0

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

  private init(_ credentials: PKIOutcome, asking working: ClusterSpec, _ surveyor: Surveyor) {
    (self.credentials, self.surveyor) = (credentials, surveyor)
    clients = ClusterClients(
      cluster: working,
      pki: credentials.bundle,
      forwards: PortForwards(fleet: surveyor.fleet),
      simulated: surveyor.inputs.servers
    )
  }

  init(recordedBy surveyor: Surveyor) async throws {
    let credentials = try await surveyor.store.loadForLogin(cluster: surveyor.cluster)
    self.init(credentials, asking: surveyor.cluster, surveyor)
  }

  static func read(_ source: ControlPlaneSource, after hosts: Survey, _ surveyor: Surveyor)
    async throws -> (Survey, any ControlPlane)
  {
    if case .live = source { await surveyor.events(.phase("credentials")) }
    let credentials = try await surveyor.store.draft(cluster: surveyor.cluster)
    // Each request would wait for a server that does not answer.
    let found = Self(credentials, asking: hosts.working, surveyor)
    var survey: Survey = hosts.with(found.keys)
    for warning in credentials.warnings { await surveyor.events(.note("warning: \(warning)")) }
    switch source {
    case .draft(let intent): try Refusal.check(.keys, of: survey, for: intent)
    case .live(let intent):
      try Refusal.check(.keys, of: survey, for: intent)
      survey = try await ServerObserver(surveyor: surveyor, clients: found.clients, intent: intent)
        .observe(after: survey, hasExpiredCA: found.hasExpiredCA(survey))
    }
    return (try survey.withPodSubnets(surveyor.state), found)
  }

  var keys: Survey.Keys? {
    var keys = Survey.Keys(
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

  /// A lost CA cannot renew an expired certificate either.
  private func hasExpiredCA(_ survey: Survey) throws -> Bool {
    try !surveyor.store.expiredAuthorities(isReplaced: true).isEmpty
      || survey.recovery == .trusting
        && !credentials.bundle.servesOldPods(on: survey.apiServers, of: cluster)
  }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials {
    HostCredentials(pki: credentials.bundle)
  }

  func save(_ survey: Survey, in state: StateFolder) throws {
    try surveyor.store.save(credentials)
    try state.update {
      $0.etcd = survey.etcdRecord
      guard let subnets = survey.subnets else { return }
      ($0.podSubnets, $0.otherNodes) = (subnets.pods, subnets.otherNodes)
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
  /// Returns the survey with the pod subnets of the hosts, and the other nodes.
  ///
  /// Subnets stay the same while any host belongs to the cluster, or its data waits to be restored.
  /// After a reset, they are assigned again.
  func withPodSubnets(_ state: StateFolder) throws -> Survey {
    let record = try state.read()
    let isInstalled = facts.values.contains { $0.manifestCluster == cluster.name }
    let recorded = isInstalled || record.etcd.isFormed ? record.podSubnets : [:]
    let present = Set(cluster.hosts.map(\.name) + (running?.nodes ?? []).map(\.name))
    let gone = running?.nodes == nil ? [] : recorded.keys.sorted().filter { !present.contains($0) }
    // Recorded hosts lose their subnets last, because their machines may come back.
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
