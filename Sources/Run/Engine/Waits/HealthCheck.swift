// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
package import Components
import Spec
import Transport
import Values

/// Waits until a stage passes its health checks, and reports the reason while it waits.
package struct HealthCheck: Sendable {
  package let clients: ClusterClients
  package let events: EventSink
  /// The time limit of one health check.
  package let timeout: Duration
  /// How long EKS may reject the operator: a new access entry takes effect after some seconds.
  package let grace: Duration
  /// The interval between calls of the `watch` closure, which looks for permanent problems.
  package let watchInterval: Duration
  /// The names of nodes that differ from their host's name, by host name.
  package let nodeNames: [String: String]
  /// Whether the user installs the pod network after `up`, so that nodes need not be Ready.
  package let awaitsNetwork: Bool

  /// The workloads, as `NAMESPACE/NAME`, and the findings that the waits ignore.
  package var tolerated: Set<String> = []

  /// The time limit of a health check unless the user sets one.
  package static let defaultTimeout = Duration.seconds(180)

  package init(
    clients: ClusterClients,
    timeout: Duration = defaultTimeout,
    grace: Duration = .seconds(10),
    watchInterval: Duration = .seconds(3),
    nodeNames: [String: String] = [:],
    awaitsNetwork: Bool = false,
    events: @escaping EventSink
  ) {
    self.clients = clients
    self.timeout = timeout
    self.grace = grace
    self.watchInterval = watchInterval
    self.nodeNames = nodeNames
    self.awaitsNetwork = awaitsNetwork
    self.events = events
  }

  /// Waits until `hosts` pass the health checks of `stage`.
  ///
  /// The wait ends early if `watch` returns a problem that waiting does not solve.
  /// - Throws: `Failure` (`deadline`) with the latest reason; `unauthenticated` or `forbidden` if EKS
  ///   keeps rejecting the operator.
  package func pass(
    _ stage: Stage,
    hosts: [String],
    watch: @Sendable () async throws -> String? = { nil }
  ) async throws {
    switch stage {
    case .prepare, .objects, .addons: return
    case .etcd:
      for host in hosts {
        try await until("etcd on \(host) is healthy", host: host, watch) {
          try await clients.withEtcd(of: host) { try await $0.problem() }
        }
      }
    case .controlPlane:
      for host in hosts {
        try await until("the API server on \(host) is ready", host: host, watch) {
          let answer = try await clients.withAPI(of: host) { try await $0.readiness() }
          return answer.ready ? nil : answer.detail
        }
      }
    case .workers:
      // Nodes become Ready in the next stage, which gives them their pod subnets. Waiting for that
      // here would take until the kubelet's next regular report, 10 s later.
      var waited = false
      try await until("the nodes have registered", nodesOf: hosts, watch) { nodes in
        let missing = hosts.filter { nodes[$0] == nil }.map(nodeName)
        guard !missing.isEmpty else { return nil }
        waited = true
        return "not registered yet: " + missing.joined(separator: ", ")
      }
      if waited, let pause = Self.settling(of: clients.cluster.kubernetes.version) {
        try await Time.sleep(for: pause)
      }
    case .nodes:
      try await until("the nodes are Ready", nodesOf: hosts, watch) { nodes in
        hosts.compactMap { host -> String? in
          guard let node = nodes[host] else { return "\(nodeName(of: host)) has not registered" }
          return node.ready || awaitsNetwork && node.lacksNetwork
            ? nil : "\(node.name): \(node.reason)"
        }.reason
      }
    }
    await events(.healthCheckPassed(stage.rawValue))
  }

  /// Whether one of `hosts` waits for a pod network that the user has to install.
  ///
  /// Returns false if the user lacks permission to read Nodes.
  package func lacksNetwork(_ hosts: [String]) async throws -> Bool {
    guard awaitsNetwork else { return false }
    do {
      return try await nodes(of: hosts).values.contains(where: \.lacksNetwork)
    } catch let failure as Failure where failure.kind.isAccessDenied {
      return false
    }
  }

  /// How long a kubelet needs after its registration until it can report that it is healthy.
  ///
  /// An older kubelet checks its health only once when it gets its pod subnet. That check needs the
  /// list of pods, which the kubelet refreshes every second.
  static func settling(of version: KubernetesVersion) -> Duration? {
    Catalog.standard.has(.fastReadiness, at: version.minor) ? nil : Duration.milliseconds(1500)
  }

  func nodeName(of host: String) -> String { nodeNames[host] ?? host }

  /// Returns the nodes of `hosts` that have registered, by host name.
  func nodes(of hosts: [String]) async throws -> [String: NodeStatus] {
    let found = try await clients.nodes(hosts.map(nodeName))
    return byHost(hosts, Dictionary(found.map { ($0.name, $0) }) { first, _ in first })
  }

  private func byHost(_ hosts: [String], _ nodes: [String: NodeStatus]) -> [String: NodeStatus] {
    hosts.reduce(into: [:]) { $0[$1] = nodes[nodeName(of: $1)] }
  }

  /// Passes the nodes of `hosts` to `check` as they change, until it returns no reason to wait.
  func until(
    _ what: String,
    nodesOf hosts: [String],
    _ watch: () async throws -> String?,
    _ check: ([String: NodeStatus]) -> String?
  ) async throws {
    // The credentials of an EKS node may read only that node.
    guard clients.cluster.manages(.allNodes) else {
      return try await until(what, host: nil, watch) { check(try await nodes(of: hosts)) }
    }
    var followed = NodeWatch(hosts.map(nodeName))
    try await wait(until: what, host: nil, backsOff: false, watch) {
      try await clients.withAnyAPI { try await followed.update(from: $0) }
      let nodes: [String: NodeStatus] = byHost(hosts, followed.nodes)
      return WorkloadWait.PollResult(check(nodes), progress: nodes.values.count { $0.ready })
    }
  }

  /// Repeats `check` up to five times a second, until it returns nil instead of a reason.
  package func until(
    _ what: String,
    host: String?,
    _ watch: () async throws -> String? = { nil },
    _ check: () async throws -> String?
  ) async throws {
    try await wait(until: what, host: host, backsOff: true, watch) {
      WorkloadWait.PollResult(try await check())
    }
  }

  private func wait(
    until what: String,
    host: String?,
    backsOff: Bool,
    _ watch: () async throws -> String?,
    _ rule: () async throws -> WorkloadWait.PollResult
  ) async throws {
    let loop = WorkloadWait(
      timeout: timeout,
      events: events,
      // Our own servers may deny requests for as long as they take to get new credentials.
      denialLimit: clients.eks == nil ? nil : grace,
      backsOff: backsOff,
      takesInterludes: false
    )
    var nextWatch: Duration = Time.now + watchInterval
    func watchIfDue() async throws -> String? {
      guard Time.now >= nextWatch else { return nil }
      defer { nextWatch = Time.now + watchInterval }
      return try await watch()
    }
    guard var stall = try await loop.stall(until: what, watch: watchIfDue, rule) else { return }
    stall.failure.host = host
    throw stall.failure
  }
}

extension WorkloadWait.PollResult {
  fileprivate init(_ reason: String?, progress: Int = 0) {
    self.init(lags: reason.map { [PendingCondition(name: "", text: $0)] } ?? [], progress: progress)
  }
}

extension [String] {
  /// The reasons to wait, joined into one text; nil if there are none.
  var reason: String? { isEmpty ? nil : joined(separator: "; ") }
}
