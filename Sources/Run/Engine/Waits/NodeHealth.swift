// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Spec
import Values

/// Waits for nodes whose services have changed.
///
/// Each wait throws `Failure` (`deadline`) with the reason.
struct NodeHealth {
  let health: StageHealth

  private var healthCheck: HealthCheck { health.healthCheck }

  private static func subject(_ hosts: [String]) -> String {
    "\(hosts.joined(separator: ", ")) \(hosts.count == 1 ? "is" : "are")"
  }

  /// Waits until the nodes that an unfinished run changed are Ready.
  func awaitRecovery(of hosts: [String]) async throws {
    let awaitsNetwork = healthCheck.awaitsNetwork || health.observedState.bringsNetwork
    func problems(_ nodes: [String: NodeStatus]) -> [(host: String, text: String)] {
      nodes.filter { !$1.ready && !(awaitsNetwork && $1.lacksNetwork) }.sorted { $0.key < $1.key }
        .map { ($0, "\($0): \($1.reason)") }
    }
    // Without the API, or permission for it, a later wait finds nodes that do not work.
    let broken = problems((try? await healthCheck.nodes(of: hosts)) ?? [:]).map(\.host)
    guard !broken.isEmpty else { return }
    let what = "\(Self.subject(broken)) Ready after the last run's changes"
    try await health.watching(.workers, broken) { watch in
      try await healthCheck.until(what, nodesOf: broken, watch) { problems($0).map(\.text).reason }
    }
  }

  /// Waits until the new kubelets of `hosts` report that they are Ready.
  ///
  /// In the API, a node stays Ready for 40 s after its kubelet has died.
  func awaitReports(of hosts: [String]) async throws {
    guard !hosts.isEmpty else { return }
    let starts = try await health.fleet.all(of: hosts) {
      try await $0.access.start(of: Kubelet.name)
    }
    .compactMapValues(\.self)
    let what = "\(Self.subject(hosts)) Ready again"
    var doubtful: [String: ServiceStart] = [:]
    func problem(_ nodes: [String: NodeStatus]) -> String? {
      doubtful = starts.filter { $1.mayFollow(report: nodes[$0]?.reported ?? "") }
      return hosts.compactMap { host -> String? in
        guard let node = nodes[host] else { return "\(host) has no node" }
        guard node.ready else { return "\(host): \(node.reason)" }
        guard let start = starts[host] else { return "\(host): the kubelet does not run" }
        return (node.reported ?? "") < start.earliest ? Self.silent(host) : nil
      }.reason
    }
    try await health.watching(.workers, hosts) { watch in
      try await healthCheck.until(what, nodesOf: hosts, watch, problem)
      guard !doubtful.isEmpty else { return }
      try await healthCheck.until(what, host: nil, watch) { try await leaseProblem(doubtful) }
      // A kubelet posts its node status within this time after its first lease renewal.
      try await Time.sleep(for: min(.seconds(1), healthCheck.timeout))
      try await healthCheck.until(what, nodesOf: hosts, watch, problem)
    }
    await healthCheck.events(.healthCheckPassed(what))
  }

  /// Waits until the nodes of rebooted hosts are Ready; sshd starts before the kubelet.
  func awaitReturn(of hosts: [String]) async throws {
    try await healthCheck.until("the kubelet runs", host: nil) {
      let starts = try await health.fleet.each(of: hosts) {
        try await $0.access.start(of: Kubelet.name)
      }
      return hosts.filter { (try? starts[$0]?.get()) == nil }.map { "\($0): it has not started" }
        .reason
    }
    do {
      try await awaitReports(of: hosts)
    } catch let failure as Failure where failure.kind.isAccessDenied {
      // On EKS, the user may not be allowed to read Nodes, but each host can read its own Node.
      try await health.pass(.nodes, hosts: hosts)
    }
  }

  private static func silent(_ host: String) -> String {
    "\(host): its new kubelet has not reported"
  }

  /// Names the hosts whose kubelets have not renewed their leases since they started.
  ///
  /// Node status timestamps have whole seconds, so the old kubelet's last report can look like the
  /// new kubelet's first. Lease timestamps have microseconds.
  private func leaseProblem(_ starts: [String: ServiceStart]) async throws -> String? {
    do {
      return try await healthCheck.clients.withAnyAPI { api in
        var waiting: [String] = []
        for (host, start) in starts.sorted(by: { $0.key < $1.key }) {
          let renewal = try await api.leaseRenewal(of: healthCheck.nodeName(of: host))
          if let renewal, renewal < start.latest { waiting.append(Self.silent(host)) }
        }
        return waiting.reason
      }
    } catch let failure as Failure where failure.kind.isAccessDenied {
      // On EKS, the user may be allowed to read Nodes but not Leases.
      return nil
    }
  }

  /// Waits until kube-proxy has written its rules, because a node can be Ready before Services
  /// work.
  func awaitProxies(on hosts: [String]) async throws {
    var waiting = hosts
    var unknown: [String] = []
    let network = health.observedState.cluster.network
    func problem() async throws -> String? {
      let answers = try await health.fleet.each(of: waiting) {
        try await $0.access.proxySync(in: network)
      }
      var problems: [String: [String]] = [:]
      for host in waiting {
        switch answers[host] {
        case .success(.synced), nil: continue
        case .success(.unknown): unknown.append(host)
        case .success(.pending): problems["it has not synced yet", default: []].append(host)
        case .success(.failed): problems["its sync has failed", default: []].append(host)
        case .success(.silent): problems["it does not answer yet", default: []].append(host)
        case .failure(let failure): problems[failure.what, default: []].append(host)
        }
      }
      waiting = problems.values.flatMap(\.self).sorted()
      return problems.map { "\(NameList.of($0.value)): \($0.key)" }.sorted().reason
    }
    try await health.watching(.workers, hosts) {
      try await healthCheck.until("kube-proxy has written its rules", host: nil, $0, problem)
    }
    guard !unknown.isEmpty else { return }
    let lack = "cannot check kube-proxy without systemd and curl, bash or wget"
    await healthCheck.events(.note("\(NameList.of(unknown)): \(lack)"))
  }
}
