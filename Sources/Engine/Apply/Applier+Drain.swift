// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Spec
import Values

/// Moves pods away before the kubelet of their node gets another minor, ends them, or stops for
/// good.
///
/// Source: kubernetes.io, version skew policy. Patch releases need no drain.
extension Applier {
  /// Drains the nodes of `batch` that need it; returns the names of those to open afterwards.
  ///
  /// If one cannot be drained, the others open again.
  func drain(_ batch: [HostPlan]) async throws -> [String] {
    let hosts = batch.filter { $0.replacesKubelet || $0.removesKubelet || $0.endsPods }
      .map(\.host)
    guard survey.cluster.upgrade.pods == .move, !hosts.isEmpty else { return [] }
    let names = hosts.map { gate.nodeNames[$0] ?? $0 }
    let nodes: [NodeStatus]
    do {
      nodes = try await gate.clients.withAnyAPI { try await $0.nodes() }
    } catch let failure as Failure where failure.kind.isAccessDenied {
      await events(.note("pods stay on their nodes: you may not list the nodes"))
      return []
    }
    // An interrupted run may have left others closed. An EKS cluster also has nodes of other specs.
    let known = Set(survey.cluster.hosts.map { gate.nodeNames[$0.name] ?? $0.name })
    for node in nodes
    where node.isDrained && node.ready && known.contains(node.name) && !names.contains(node.name)
      && !leaving.contains(node.name)
    {
      try await drain.open(node.name)
    }
    let drained = nodes.drained(
      among: names,
      for: survey.cluster.kubernetes.version,
      leaving: leaving,
      ending: Set(batch.filter(\.endsPods).map { gate.nodeNames[$0.host] ?? $0.host })
    )
    if !drained.isEmpty { try await settle() }
    let outcomes = await withTaskGroup(of: Result<String?, any Error>.self) { group in
      for node in drained {
        group.addTask {
          do {
            let stays = !leaving.contains(node.name)
            return .success(try await drain.empty(node, stays: stays) ? node.name : nil)
          } catch { return .failure(error) }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
    let closed = outcomes.compactMap { try? $0.get() }
    for case .failure(let error) in outcomes {
      try await open(closed)
      throw error
    }
    return closed.filter { !leaving.contains($0) }
  }

  /// The nodes that leave the cluster in this run.
  private var leaving: Set<String> {
    Set(
      survey.cluster.hosts.filter { !$0.roles.contains(.worker) }.map(\.name)
        + (survey.departures?.nodes ?? [])
    )
  }

  /// Waits until the nodes that stay can take the pods of those that leave, which get no new ones.
  func awaitSuccessors() async throws {
    let clients = gate.clients
    let nodes = objects.nodes
    _ = try await clients.withAnyAPI { try await nodes.patch($0, events: events) }
    // Without a pod network they are not Ready yet.
    if !objects.bringsNetwork { try await pass(.nodes, hosts: survey.workers) }
    guard survey.cluster.upgrade.pods == .move else { return }
    try await clients.withAnyAPI { api in
      for node in try await api.nodes() where node.ready && leaving.contains(node.name) {
        _ = try await api.close(node)
      }
    }
  }

  /// Waits until kubelets and kube-proxies follow the API servers that have restarted.
  ///
  /// They try to connect again after up to 60 s. Until then a proxy sends requests to pods that have
  /// moved, and a kubelet does not end them. Source: the backoff in reflector.go of client-go.
  private func settle() async throws {
    let servers = survey.cluster.hosts(with: .controlPlane).map(\.name)
    let starts = try await fleet.each(of: servers) { try await $0.access.start(of: APIServer.name) }
    let youngest = starts.values.compactMap { try? $0.get()?.age }.min()
    let rest = min(.seconds(60), gate.timeout) - (youngest ?? .seconds(60))
    guard rest > .zero else { return }
    await events(.waiting(what: "all nodes follow the new API servers", detail: "up to 60 s"))
    try await Time.sleep(for: rest)
  }

  func open(_ nodes: [String]) async throws {
    for node in nodes { try await drain.open(node) }
  }

  private var drain: NodeDrain {
    NodeDrain(
      clients: gate.clients,
      timeout: .seconds(survey.cluster.upgrade.drainTimeout),
      events: events
    )
  }
}

extension HostPlan {
  /// Whether the host gets another kubelet.
  var replacesKubelet: Bool {
    changes.contains {
      $0.id.kind == Binary.kind && $0.id.name.hasSuffix("/kubelet") && $0.action == .update
    }
  }

  /// Whether the kubelet ends pods when it restarts.
  ///
  /// Another cgroup driver ends all, for example after an upgrade of the distribution to cgroup
  /// version 2. With other limits, the kubelet may reject some.
  var endsPods: Bool { changesKubelet("cgroupDriver") || changesKubelet("maxPods") }

  /// Whether a field of the kubelet's configuration gets another value than it had.
  ///
  /// kubeadm writes the fields in another order, so the same value may be in both parts of a diff.
  func changesKubelet(_ field: String) -> Bool {
    let change = changes.first {
      $0.action != .create && $0.id.name.hasSuffix("/kubelet/config.yaml")
    }
    let lines = (change?.diff ?? "").split(separator: "\n")
    func value(_ sign: Character) -> Substring? {
      lines.first { $0.hasPrefix("\(sign)\(field):") }?.dropFirst()
    }
    return value("-").map { $0 != value("+") } ?? false
  }

  /// Whether the host gets another minor of CRI-O.
  var upgradesCRIO: Bool {
    let package = ResourceID(kind: Package.kind, name: CRIO.packageName)
    return changes.contains { $0.id == package && $0.action == .update }
  }
}

extension [NodeStatus] {
  /// Returns those of the named nodes whose pods move before the kubelet gets `release`, before it
  /// stops because the node is `leaving`, or before it ends them (`ending`).
  ///
  /// Pods stay where no other node can take them, because all have taints that theirs lacks.
  func drained(
    among names: [String],
    for release: KubernetesVersion,
    leaving: Set<String>,
    ending: Set<String> = []
  ) -> [NodeStatus] {
    let others = filter { node in
      node.ready && (node.isSchedulable || node.isDrained) && !names.contains(node.name)
        && !leaving.contains(node.name)
    }
    return filter { node in
      let former = KubernetesVersion.reported(node.kubeletVersion)
      return node.ready && names.contains(node.name)
        && others.contains { $0.taints.isSubset(of: node.taints) }
        && (leaving.union(ending).contains(node.name)
          || former.map { $0.minor != release.minor } == true)
    }
  }
}
