// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Planner
import Resources
import Spec
import Values

/// Finds the hosts that have left the spec and still serve the cluster.
///
/// The cluster itself must know a host, and the host must know the cluster: a copy of a cluster
/// that was restored elsewhere has the names and keys of the original, whose hosts it must not
/// touch.
struct FormerHosts {
  let state: StateFolder
  /// The connections to them.
  let fleet: Fleet
  let clients: ClusterClients
  let events: EventSink

  /// Returns them with the nodes that the survey has found to be lost.
  func leaving(_ survey: Survey) async throws -> Survey.Leaving {
    var leaving: Survey.Leaving = survey.leaving ?? Survey.Leaving()
    let known = try state.formerHosts(in: survey).filter { fleet[$0.name] != nil }
    guard survey.cluster.manages(.allNodes), !known.isEmpty else { return leaving }
    let api = try await unlessDown {
      try await clients.withAnyAPI { (try await $0.nodes(), try await $0.serverAddresses()) }
    }
    guard let (nodes, servers) = api else {
      leaving.isPartial = true
      return leaving
    }
    let members = survey.etcd?.leaving.filter { !$0.hasLostData }.map(\.name) ?? []
    func node(of host: KnownHost) -> NodeStatus? { nodes.first { $0.name == host.name } }
    func serves(_ host: KnownHost) -> Bool {
      host.isLeaving || node(of: host)?.ready == true || servers.contains(host.nodeIP)
        || members.contains(host.name)
    }
    let found = known.filter { serves($0) || node(of: $0) != nil }
    let answers = try await fleet.each(of: found.map(\.name)) { try await $0.access.probe() }
    for host in found where !leaving.lostNodes.contains(host.name) {
      switch answers[host.name] {
      case .success(let probe) where host.isMachine(with: probe.facts, in: survey):
        let kubelet = ResourceID(kind: Unit.kind, name: "kubelet.service")
        if serves(host) {
          var spec = host.spec
          // An interrupted run may have begun to take the role away.
          if node(of: host) != nil { spec.roles.insert(.worker) }
          leaving.departures += try state.departures(of: [spec], [host.name: probe])
        } else if try Manifest.parse(probe.manifest).entries.contains(where: { $0.id == kubelet }) {
          await warn(host, "its kubelet does not report to this cluster")
        } else {
          // A new machine that was never a node; the former one had this name.
          leaving.lostNodes.append(host.name)
        }
      case _ where node(of: host)?.ready == false: leaving.lostNodes.append(host.name)
      case .success where !host.isLeaving:
        await warn(host, "\(host.ssh.address) is another machine now")
      case .failure(let failure) where node(of: host) != nil || servers.contains(host.nodeIP):
        await warn(host, failure.what)
      default: continue
      }
    }
    return leaving
  }

  private func warn(_ host: KnownHost, _ why: String) async {
    await events(
      .note(
        "warning: \(host.name) has left the spec, but stays in the cluster: \(why); to remove it, run "
          + "`kubewright reset --host \(host.name)` with a spec that has it, or "
          + "`kubectl delete node \(host.name)` and `kubewright up` if the machine is gone"
      )
    )
  }
}

extension StateFolder {
  /// Returns the departures of those of `hosts` that were probed.
  func departures(of hosts: [HostSpec], _ probes: [String: ProbeResult]) throws -> [Departure] {
    // A damaged record must not keep a host from being reset.
    let recorded = (try? facts()) ?? [:]
    let known: [KnownHost] = (try? knownHosts()) ?? []
    return try hosts.compactMap { host in
      try probes[host.name].map { probe in
        let manifest = try Manifest.parse(probe.manifest).entries
        var departure = Departure(
          host,
          facts: probe.facts,
          recorded: recorded[host.name],
          manifest: manifest
        )
        let namesake: KnownHost? = known.first { $0.name == host.name }
        departure.holder = namesake?.holder(for: host, with: probe.facts) ?? .unknown
        let others: [KnownHost] = known.filter {
          $0.name != host.name && $0.holder(for: host, with: probe.facts) == .successor($0.nodeIP)
        }
        departure.addressesOfOthers = Set(others.map(\.nodeIP))
        return departure
      }
    }
  }
}
