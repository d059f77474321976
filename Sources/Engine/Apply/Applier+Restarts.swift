// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Values

/// Checks nodes whose kubelets restart.
///
/// In the API, a node stays Ready for 40 s after its kubelet has died. So only a report of the new
/// kubelet shows that the node works.
extension Applier {
  /// Returns the hosts of a batch that are Ready nodes, restart a service, and stay nodes.
  func readyNodes(restarting batch: [HostPlan]) async throws -> [String] {
    let hosts = batch.filter { $0.restartsServices && !$0.removesKubelet }.map(\.host)
    guard !hosts.isEmpty else { return [] }
    do {
      let ready = try await gate.nodes(of: hosts).filter { $0.value.ready }
      return hosts.filter { ready[$0] != nil }
    } catch is Failure {
      // Without the API, or permission for it, the next stage finds nodes that do not work.
      return []
    }
  }

  /// Waits until the workers are Ready that an unfinished run has changed, before others change.
  ///
  /// If a change has broken the first worker, the next run must not break another.
  /// - Throws: `Failure` (`deadline`) with the reason and the log of the kubelet.
  func awaitChanged(before stage: PlannedStage) async throws {
    guard stage.hosts.contains(where: { $0.restartsServices && !$0.removesKubelet }) else { return }
    let changing = Set(stage.hosts.map(\.host))
    // These may wait for their pod subnets.
    let patched = survey.plan.stages.first { $0.stage == .nodes }?.objects.map(\.name) ?? []
    let others = survey.workers.filter {
      !changing.contains($0) && !patched.contains("node/\(gate.nodeName(of: $0))")
    }
    let changed = Set(try state.read().changedWorkers)
    try await awaitProxies(on: others.filter(changed.contains))
    let awaitsNetwork = gate.awaitsNetwork || objects.bringsNetwork
    func problems(_ nodes: [String: NodeStatus]) -> [String: String] {
      nodes.compactMapValues { node in
        node.ready || awaitsNetwork && node.lacksNetwork ? nil : node.reason
      }
    }
    // Without the API, or permission for it, a later gate finds nodes that do not work.
    guard let unready = try? await problems(gate.nodes(of: others)), !unready.isEmpty else {
      return
    }
    let broken = unready.keys.filter(changed.contains).sorted()
    guard !broken.isEmpty else { return }
    let what =
      "\(broken.joined(separator: ", ")) \(broken.count == 1 ? "is" : "are") Ready, which the last run "
      + "has changed"
    do {
      try await gate.until(what, nodesOf: broken, watch(.workers, hosts: broken).check) { nodes in
        let left = problems(nodes)
        return left.isEmpty
          ? nil : left.sorted { $0.key < $1.key }.map { "\($0): \($1)" }.joined(separator: "; ")
      }
    } catch let failure as Failure where failure.kind == .deadline {
      throw await diagnosed(failure, stage: .workers, hosts: broken)
    }
  }

  /// Waits until the new kubelets of `hosts` report that they are Ready.
  /// - Throws: `Failure` (`deadline`) with the reason and the log of the kubelet.
  func awaitReports(of hosts: [String]) async throws {
    guard !hosts.isEmpty else { return }
    let starts = try await fleet.all(of: hosts) { try await $0.access.start(of: Kubelet.name) }
      .compactMapValues(\.self)
    let watch = watch(.workers, hosts: hosts)
    let what = "\(hosts.joined(separator: ", ")) \(hosts.count == 1 ? "is" : "are") Ready again"
    var doubtful: [String: ServiceStart] = [:]
    func problem(_ nodes: [String: NodeStatus]) -> String? {
      doubtful = starts.filter { $1.mayFollow(report: nodes[$0]?.reported ?? "") }
      let waiting = hosts.compactMap { host -> String? in
        guard let node = nodes[host] else { return "\(host) has no node" }
        guard node.ready else { return "\(host): \(node.reason)" }
        guard let start = starts[host] else { return "\(host): the kubelet does not run" }
        return (node.reported ?? "") < start.earliest ? Self.silent(host) : nil
      }
      return waiting.isEmpty ? nil : waiting.joined(separator: "; ")
    }
    do {
      try await gate.until(what, nodesOf: hosts, watch.check, problem)
      if !doubtful.isEmpty {
        try await gate.until(what, host: nil, watch.check) { try await leaseProblem(doubtful) }
        try await Time.sleep(for: min(Self.firstReport, gate.timeout))
        try await gate.until(what, nodesOf: hosts, watch.check, problem)
      }
    } catch let failure as Failure where failure.kind == .deadline {
      throw await diagnosed(failure, stage: .workers, hosts: hosts)
    }
    await events(.gatePassed(what))
  }

  /// How long after its first lease a kubelet has reported its node.
  private static let firstReport = Duration.seconds(1)

  private static func silent(_ host: String) -> String {
    "\(host): its new kubelet has not reported"
  }

  /// Names the hosts whose kubelets have not renewed their leases since they started.
  ///
  /// Reports have whole seconds, so the last one of the former kubelet can look like the first one
  /// of the new kubelet. Leases have microseconds.
  private func leaseProblem(_ starts: [String: ServiceStart]) async throws -> String? {
    do {
      return try await gate.clients.withAnyAPI { api in
        var waiting: [String] = []
        for (host, start) in starts.sorted(by: { $0.key < $1.key }) {
          guard let renewal = try await api.leaseRenewal(of: gate.nodeName(of: host)) else {
            continue
          }
          if renewal < start.latest { waiting.append(Self.silent(host)) }
        }
        return waiting.isEmpty ? nil : waiting.joined(separator: "; ")
      }
    } catch let failure as Failure where failure.kind.isAccessDenied {
      // An operator of EKS may have permission for nodes only.
      return nil
    }
  }
}
