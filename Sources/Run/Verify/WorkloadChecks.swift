// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import Spec
import Values

/// Checks logs, the pod network, services, isolation and policies with test pods.
struct WorkloadChecks: Sendable {
  let cluster: ClusterSpec
  let pods: TestPods

  /// The workers under test: initially all Ready ones, and later only those whose server pod runs.
  private(set) var workers: [HostSpec]

  /// The name server that each host uses, which may differ from the name server of its pods.
  var hostResolvers: [String: IPAddress] = [:]

  /// The time in which the pod network must enforce a new policy.
  private let timeout: Duration

  /// `ready` has the names of the Ready nodes.
  init(cluster: ClusterSpec, pods: TestPods, ready: Set<String>, timeout: Duration) {
    self.cluster = cluster
    self.pods = pods
    self.timeout = timeout
    workers = cluster.hosts(with: .worker).filter { ready.contains($0.name) }
  }

  private var names: [NameQuery] { NameQuery.all(in: cluster, namespace: pods.namespace) }

  /// The nodes whose pods a pod on the worker with this index tries to reach.
  ///
  /// In a large cluster, each node probes ten nodes, itself included, and is probed by ten nodes.
  func peers(of index: Int) -> [HostSpec] {
    let most = 10
    guard workers.count > most else { return workers }
    return (0..<most).map { workers[(index + $0 * workers.count / most) % workers.count] }
  }

  /// Runs the checks on the nodes that run pods; every other node yields a failed check.
  mutating func run() async throws -> [Check] {
    let hosts = cluster.hosts(with: .worker)
    guard !hosts.isEmpty else { return [] }
    if cluster.needsPodNetwork { try await TestNetworkPolicy(pods: pods).admit() }
    var problems: [String: any Error] = [:]
    let servers: [String: PerFamily<String>]
    do {
      servers = try await startServers(&problems)
    } catch let failure as Failure {
      workers = []
      return [Self.refused("on each node, with its services and names", failure)]
    }
    workers.removeAll { servers[$0.name] == nil }
    let starts = Self.starts(on: hosts.map(\.name), servers: servers, problems: problems)
    let containers = try await onWorkers { [pods] _, host in
      try await NodeContainers.check(node: host.name) {
        try await pods.clients.withAnyAPI { try await NodeContainers.of(host.name, $0) }
      }.involving(host.name)
    }
    async let scheduled = { [self] in try await scheduling() }()
    let network = try await network(servers)
    return try await starts + scheduled + containers + network
  }

  /// Runs `work` for many workers concurrently, passing each worker's index too.
  private func onWorkers<Result: Sendable>(
    _ work: @escaping @Sendable (Int, HostSpec) async throws -> Result
  ) async throws -> [Result] {
    try await Array(workers.enumerated()).concurrentMap(limit: 16) {
      try await work($0.offset, $0.element)
    }
  }

  /// Checks what the pods and hosts of all workers reach.
  private func network(_ servers: [String: PerFamily<String>]) async throws -> [Check] {
    do {
      let service = try await createService("servers")
      _ = try await createService("headless")
      _ = try await onWorkers { index, host in
        let tried = peers(of: index).map { ($0.name, servers[$0.name] ?? PerFamily("")) }
        for hostNetwork in [false, true] {
          try await pods.create(
            client(on: host, servers: tried, service: service, hostNetwork: hostNetwork)
          )
        }
      }
    } catch let failure as Failure {
      // A policy may forbid host-network pods.
      return [Self.refused("pods that try the network", failure)]
    }
    let reached = try await onWorkers { index, host in
      let (ofHost, report) = try await results(
        of: "hostclient-\(host.name)",
        from: "host \(host.name)",
        [.service]
      )
      // If the node cannot resolve names outside the cluster, its pods cannot, either.
      let isOutside = !names.isEmpty && report?.answer(to: .outside)?.succeeded == true
      let (ofPod, whole) = try await results(
        of: "client-\(host.name)",
        with: guarded.isEmpty ? nil : "server-\(host.name)",
        from: "pod on \(host.name)",
        queries(to: peers(of: index)) + (isOutside ? [.outside] : []),
        others: peers(of: index).map(\.name).filter { $0 != host.name }
      )
      let all: [Check] = (whole.map { [log($0, on: host)] } ?? []) + ofPod + ofHost
      return all.map { $0.involving(host.name) }
    }
    let policies = PolicyChecks(
      cluster: cluster,
      pods: pods,
      servers: servers.mapValues(\.first),
      timeout: timeout
    )
    return try await reached.joined() + policies.run()
  }

  /// Returns a check for each node's server, with a single check for all nodes that cannot pull the
  /// image.
  private static func starts(
    on nodes: [String],
    servers: [String: PerFamily<String>],
    problems: [String: any Error]
  ) -> [Check] {
    let untried = "services and DNS were not tested from there"
    let unpulled = nodes.filter { problems[$0] is PullFailure }
    let checks = nodes.filter { !(problems[$0] is PullFailure) }.map { node in
      let problem = (problems[node] as? Failure).map(text) ?? "the node is not Ready"
      return Check(
        area: "pod",
        subject: "on \(node)",
        passed: servers[node] != nil,
        detail: servers[node].map { "running, \($0)" } ?? "\(problem); \(untried)"
      ).involving(node)
    }
    guard let pull = unpulled.first.flatMap({ problems[$0] as? PullFailure }) else { return checks }
    let subject = "on \(NameList.of(unpulled))"
    return checks + [Check(area: "pod", subject: subject, passed: false, detail: pull.description)]
  }

  private static func refused(_ subject: String, _ failure: Failure) -> Check {
    Check(area: "pod", subject: subject, passed: false, detail: text(failure))
  }

  private static func text(_ failure: Failure) -> String {
    failure.why.map { "\(failure.what): \($0)" } ?? failure.what
  }

  // MARK: Pods

  /// Returns the server addresses on each worker that runs a server, and the errors of the other
  /// workers.
  private func startServers(
    _ problems: inout [String: any Error]
  ) async throws -> [String: PerFamily<String>] {
    // The servers try etcd, so that the wait for the connection timeout overlaps with the start of
    // the clients.
    var isolation = ClientScript(seconds: pods.scriptSeconds)
    isolation.dial(guarded, after: cluster.network.apiServiceAddress, port: 443)
    let tests: String = guarded.isEmpty ? "" : "(\n\(isolation.text)) &\n"
    _ = try await onWorkers { _, host in
      let script = tests + ClientScript.server(on: host.name)
      try await pods.create(
        TestPod(name: "server-\(host.name)", node: host.name, script: script, isServer: true)
      )
    }
    var addresses: [String: PerFamily<String>] = [:]
    let created = Time.now
    for host in workers {
      do {
        let running = try await pods.running("server-\(host.name)", since: created)
        addresses[host.name] = pair(
          running.status["podIP"],
          running.status["podIPs"]?.array.map { $0["ip"] }
        )
      } catch let error where error is Failure || error is PullFailure {
        problems[host.name] = error
      }
    }
    return addresses
  }

  /// The address of the first IP family and, with dual stack, the address of the second; empty if
  /// it is missing.
  private func pair(_ first: JSONValue?, _ all: [JSONValue?]?) -> PerFamily<String> {
    let second = all?.dropFirst().first??.string ?? ""
    return PerFamily(first?.string ?? "", cluster.network.isDualStack ? second : nil)
  }

  /// Returns a pod that runs all tests once, and prints a line for each.
  ///
  /// `servers` are the names and addresses of the pods that it tries to reach.
  private func client(
    on host: HostSpec,
    servers: [(name: String, addresses: PerFamily<String>)],
    service: PerFamily<String>,
    hostNetwork: Bool
  ) -> TestPod {
    var script = ClientScript(seconds: pods.scriptSeconds)
    script.reachService(at: service)
    if !names.isEmpty { script.resolveOutside(at: hostNetwork ? hostResolvers[host.name] : nil) }
    if !hostNetwork {
      script.listAddresses()
      for (name, addresses) in servers { script.reach(name, at: addresses) }
      if !names.isEmpty { script.resolve(names, in: cluster.network) }
    }
    return TestPod(
      name: (hostNetwork ? "hostclient-" : "client-") + host.name,
      node: host.name,
      script: script.text,
      isHostNetwork: hostNetwork
    )
  }

  /// Creates a service for the servers; `headless` has no cluster IP.
  private func createService(_ name: String) async throws -> PerFamily<String> {
    var spec: [String: JSONValue] = [
      "selector": .object([TestPod.label: "server"]),
      "ports": [["port": 80, "targetPort": 8080]],
      "clusterIP": name == "headless" ? "None" : "",
    ]
    if cluster.network.isDualStack { spec["ipFamilyPolicy"] = "PreferDualStack" }
    let service: JSONValue = [
      "apiVersion": "v1", "kind": "Service", "metadata": ["name": .string(name)],
      "spec": .object(spec),
    ]
    let made = try await pods.clients.withAnyAPI {
      try await $0.ensure(service, in: "/api/v1/namespaces/\(pods.namespace)/services")
    }
    return pair(made["spec"]?["clusterIP"], made["spec"]?["clusterIPs"]?.array)
  }

  /// Checks scheduling and running as a non-root user, which the other test pods do not need.
  private func scheduling() async throws -> [Check] {
    var pod: PodView?
    let placed = try await Check.run("scheduler", "places a pod") {
      guard !workers.isEmpty else { throw CheckFailure.noPods }
      let script = "cd / && [ \"$(/bin/busybox id -u)\" = 65534 ]"
      try await pods.create(
        TestPod(name: "scheduled", candidates: workers.map(\.name), script: script, user: 65534)
      )
      let ended = try await pods.ended("scheduled")
      guard let node = ended.node else { throw CheckFailure("has no node") }
      pod = ended
      return "on \(node)"
    }
    guard let pod else { return [placed] }
    let passed = TestPods.hasSucceeded(pod)
    let message = pod.message ?? pod.containerStatuses.first?.exit?.message
    let why = message ?? "the files of its image are readable only by root"
    return [
      placed,
      Check(
        area: "pod",
        subject: "without root",
        passed: passed,
        detail: passed ? placed.detail : "\(placed.detail): \(Check.brief(why))"
      ),
    ]
  }

  // MARK: Results

  /// Returns the checks from the log of a client pod, and the report if there is a log.
  ///
  /// `others` are the other nodes whose servers it has tried. The pod `partner` has further results.
  private func results(
    of name: String,
    with partner: String? = nil,
    from source: String,
    _ queries: [PodReport.Query],
    others: [String] = []
  ) async throws -> ([Check], PodReport?) {
    do {
      var report: PodReport = try await pods.report(of: name)
      // If the partner's log is unreadable, continue, so that only the partner's checks fail.
      if let partner, report.isWhole, let more = try? await pods.report(of: partner) {
        report = report.adding(more)
      }
      let address = SourceAddressCheck(cluster: cluster, own: report.answer(to: .addresses))
      let own: [OpenPort] = cluster.network.podNetwork?.ports ?? []
      let ports: [OpenPort] = own + cluster.presetPorts.filter { $0.clients == .tunnelEnds }
      let tunnel: [String] = ports.map { "\($0.range())/\($0.transport)" }
      func checks(_ part: PodReport, _ asked: [PodReport.Query], _ source: String) -> [Check] {
        asked.flatMap { query in
          part.checks(of: [query], from: source, tunnel: tunnel).map {
            $0.involving(query.node)
          }
        }
          + [address.check(part, peers: others, from: source)].compactMap(\.self)
      }
      let second = cluster.network.byFamily.dropFirst().flatMap { network in
        checks(
          report.ofSecondFamily,
          queries.filter(\.isOfFamily),
          "\(source) over \(network.isIPv6 ? "IPv6" : "IPv4")"
        )
      }
      return (checks(report, queries, source) + second, report)
    } catch let pull as PullFailure {
      return ([Self.refused("log of \(name)", Failure(.step, pull.description))], nil)
    } catch let failure as Failure {
      return ([Self.refused("log of \(name)", failure)], nil)
    }
  }

  private func log(_ report: PodReport, on host: HostSpec) -> Check {
    Check(
      area: "pod",
      subject: "log on \(host.name)",
      passed: report.isWhole,
      detail: report.isWhole
        ? "\(report.lineCount) lines through the API server" : "cut short: \(report.end)"
    )
  }

  /// The etcd hosts that pods must not be able to reach.
  ///
  /// Empty with a user-installed pod network, where pod addresses are unknown and no firewall rule
  /// can block them.
  private var guarded: [HostSpec] {
    cluster.network.podNetwork == nil ? [] : cluster.hosts(with: .etcd)
  }

  /// The tests of a client in the pod network.
  private func queries(to peers: [HostSpec]) -> [PodReport.Query] {
    peers.map { .pod(node: $0.name) } + (guarded.isEmpty ? [] : [.dial])
      + guarded.map { .etcd(host: $0.name) } + [.service]
      + names.map { .name($0) } + (names.isEmpty ? [] : [.serviceName])
  }
}
