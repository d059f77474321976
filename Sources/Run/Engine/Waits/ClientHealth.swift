// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Components
import Planner
import Spec
import Values

/// Remembers the API server restarts after which all clients have reconnected.
///
/// All plans of a run share it, so that they do not wait twice for the same restart.
actor ReconnectedServers {
  private var starts: [String: String] = [:]

  func record(_ found: [String: ServiceStart]) { starts = found.mapValues { $0.earliest } }

  /// Returns the shortest uptime among the API servers that have restarted since `record`.
  func youngest(of found: [String: ServiceStart]) -> Duration? {
    let known = starts
    return found.filter { known[$0.key] != $0.value.earliest }.map { $0.value.age }.min()
  }

  /// Returns how much longer a client may still pause, up to `limit` after the last restart.
  func remainingPause(
    after found: [String: ServiceStart],
    limit: Duration = ClientReconnectDetector.longestPause
  ) -> Duration {
    guard let age = youngest(of: found) else { return .zero }
    return max(min(limit, ClientReconnectDetector.longestPause) - age, .zero)
  }
}

/// Waits until kubelets, kube-proxy and controllers have reconnected to restarted API servers.
///
/// A drain is unsafe before then: kube-proxy would send traffic to evicted pods, and kubelets would
/// not terminate them.
package struct ClientHealth: Sendable {
  let healthCheck: HealthCheck
  let fleet: Fleet
  let followed: ReconnectedServers

  private static let backoff = ClientReconnectDetector.backoff

  private var gauge: String {
    Catalog.standard.fact(.watchGauge, at: healthCheck.clients.cluster.kubernetes.version.minor)
  }

  /// Returns the baseline that holds once `step` has begun.
  func baseline(_ previous: WatchBaseline, before step: Step, in state: ObservedState) async throws
    -> WatchBaseline
  {
    let phase = WatchBaseline.phase(before: step, servers: state.apiServers)
    if phase == .discard { return .unknown }
    guard phase == .count, previous == .uncounted else { return previous }
    // A count would miss the clients of a skipped server.
    return state.outage.isEmpty ? try await count(on: state.apiServers) : .unknown
  }

  /// Counts the watches, unless a server has just restarted, so that clients may be backing off.
  private func count(on servers: [String]) async throws -> WatchBaseline {
    guard !gauge.isEmpty else { return .unknown }
    let found = try await fleet.starts(of: APIServer.name, on: servers)
    let pause: Duration = await followed.remainingPause(after: found)
    guard found.count == servers.count, pause == .zero else { return .unknown }
    return try await WatchBaseline.settled { try await watches(of: servers) }
  }

  /// Waits for `ClientReconnectDetector`, or until the backoff of every client has ended.
  func awaitClients(of hosts: [String], baseline: WatchBaseline) async throws {
    let found = try await fleet.starts(of: APIServer.name, on: hosts)
    let what = Step.Condition.nodesFollow.rawValue
    guard case .counted(let previous) = baseline else {
      let pause: Duration = await followed.remainingPause(after: found, limit: healthCheck.timeout)
      let poll = Poll(until: what, timeout: pause, healthCheck.events)
      _ = try await poll.again("up to \(pause.components.seconds + 1) s", after: pause)
      return
    }
    let age = await followed.youngest(of: found) ?? Self.backoff
    func rest(of limit: Duration) -> Duration { min(limit, healthCheck.timeout) - age }
    let poll = Poll(until: what, timeout: Self.backoff * 3, healthCheck.events)
    var evidence = ClientReconnectDetector(baseline: previous)
    while true {
      let renewed = try await renewals()
      let counted = try await watches(of: hosts)
      guard let reason = evidence.add(counted, renewals: renewed) else { break }
      // Once the watches are back, allow extra time for the lease renewals, which come every 2 s.
      let grace: Duration = counted == previous ? .seconds(10) : .zero
      guard poll.elapsed < max(rest(of: evidence.limit), .zero) + grace,
        try await poll.again(reason, after: .seconds(1))
      else {
        await healthCheck.events(
          .note("  clients of the API have had time to connect again (\(reason))")
        )
        return
      }
    }
    await followed.record(found)
    await healthCheck.events(.note("  all clients of the API have connected again"))
  }

  private func watches(of hosts: [String]) async throws -> OpenWatches? {
    let clients = healthCheck.clients
    let name = gauge
    let metrics: [[String]]? = try await unlessDown {
      try await hosts.concurrentMap(limit: KubernetesAPI.requestLimit) { host in
        try await clients.withAPI(of: host) { try await ServerMetrics($0).lines(ofGauge: name) }
      }
    }
    return OpenWatches(metrics: metrics ?? [])
  }

  private func renewals() async throws -> [String: String] {
    let found: [String: String]? = try await unlessDown {
      try await healthCheck.clients.withAnyAPI { api -> [String: String] in
        var times: [String: String] = [:]
        for name in ClientReconnectDetector.leaders {
          times[name] = try await LeaderLease(of: name, api)?.renewed
        }
        return times
      }
    }
    return found ?? [:]
  }
}

/// The same wait for rotations, which restart API servers in several plans before pods move.
extension ClientHealth {
  package init(_ clients: ClusterClients, _ stateReader: StateReader, timeout: Duration) {
    self.init(
      healthCheck: HealthCheck(clients: clients, timeout: timeout, events: stateReader.events),
      fleet: stateReader.fleet,
      followed: stateReader.followed
    )
  }

  private var servers: [HostSpec] { healthCheck.clients.cluster.hosts(with: .controlPlane) }

  /// Counts the watches, unless an API server outside the spec may have some of the clients.
  package func countAll() async throws -> WatchBaseline {
    let running: [IPAddress]? = try await unlessDown {
      try await healthCheck.clients.withAnyAPI { try await $0.serverAddresses() }
    }
    guard let running, Set(servers.flatMap(\.nodeIPs.all)).isSuperset(of: running) else {
      return .unknown
    }
    return try await count(on: servers.map(\.name))
  }

  package func awaitAll(since baseline: WatchBaseline) async throws {
    try await awaitClients(of: servers.map(\.name), baseline: baseline)
  }
}

extension Fleet {
  /// Returns when a service started, for the hosts that report it.
  func starts(of service: String, on hosts: [String]) async throws -> [String: ServiceStart] {
    let answers = try await each(of: hosts) {
      try await $0.access.start(of: service)
    }
    var found: [String: ServiceStart] = [:]
    for host in hosts {
      if case .success(let start?)? = answers[host] { found[host] = start }
    }
    return found
  }
}
