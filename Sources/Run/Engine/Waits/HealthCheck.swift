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

  /// How many denials in a row end a wait; a single one may come from a token that just expired.
  private static let rejectionLimit = 3

  /// Returns the delay before the next poll, which is longer for the slow checks of large clusters.
  ///
  /// It is between 200 ms and 5 s. Within that range, it is at most a quarter of the time `waited`
  /// so far.
  static func pause(after check: Duration, waited: Duration) -> Duration {
    min(max(.milliseconds(200), min(check * 5, waited / 4)), .seconds(5))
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
    var ready = 0
    func progress() -> Int { ready }
    try await until(what, host: nil, backsOff: false, progress: progress, watch) {
      try await clients.withAnyAPI { try await followed.update(from: $0) }
      ready = byHost(hosts, followed.nodes).values.count { $0.ready }
      return check(byHost(hosts, followed.nodes))
    }
  }

  /// Repeats `check` up to five times a second, until it returns nil instead of a reason.
  ///
  /// With `backsOff`, slow checks are repeated less often. The timeout resets whenever `progress`
  /// reaches a new maximum.
  package func until(
    _ what: String,
    host: String?,
    backsOff: Bool = true,
    progress: () async -> Int = { 0 },
    _ watch: () async throws -> String? = { nil },
    _ check: () async throws -> String?
  ) async throws {
    var poll = Poll(until: what, timeout: timeout, events)
    var nextWatch = Time.now + watchInterval
    var latest = ""
    var rejections = 0
    while true {
      let start = poll.elapsed
      do {
        guard let reason = try await check() else { return }
        latest = reason
        rejections = 0
      } catch let failure as Failure where failure.kind == .unreachable || failure.kind == .step {
        latest = failure.why ?? failure.what
        rejections = 0
      } catch let failure as Failure where failure.kind.isAccessDenied {
        rejections += 1
        if let eks = clients.eks, rejections >= Self.rejectionLimit,
          await eks.rejectionTime() >= grace
        {
          throw failure
        }
        latest = failure.why ?? failure.what
      }
      let pause = Self.pause(after: backsOff ? poll.elapsed - start : .zero, waited: poll.elapsed)
      poll.extend(for: await progress())
      var lastingProblem: String?
      if Time.now >= nextWatch {
        lastingProblem = try await watch()
        nextWatch = Time.now + watchInterval
      }
      let least = Duration.seconds(rejections > 0 ? 1 : 0)
      guard lastingProblem == nil, try await poll.again(latest, after: max(pause, least)) else {
        // The timeout hint goes into the message, because callers replace the remedy with their
        // own.
        let more =
          lastingProblem == nil ? " (\(MinimumTimeout.option(beyond: timeout)) waits longer)" : ""
        throw Failure(
          .deadline,
          host: host,
          "gave up after waiting \(poll.elapsed.components.seconds) s until \(what)\(more)",
          why: [lastingProblem, latest].compactMap(\.self).joined(separator: "\n"),
          remedy: Applier.continueRemedy
        )
      }
    }
  }
}

extension [String] {
  /// The reasons to wait, joined into one text; nil if there are none.
  var reason: String? { isEmpty ? nil : joined(separator: "; ") }
}
