// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Manifests
import Planner
import Resources
import Spec
import Values

/// Finds the hosts that were removed from the spec but are still part of the cluster.
///
/// Both the live cluster and the host must confirm the membership. A copy that was restored
/// elsewhere has the names and keys of the original cluster, and must not reset the original's
/// hosts.
struct DepartedHosts {
  let state: StateDirectory
  /// The connections to the departed hosts.
  let fleet: Fleet
  let clients: ClusterClients

  /// Returns the departed hosts, and the nodes that the observed state marks as lost.
  func leaving(_ observedState: ObservedState) async throws -> ObservedState.Leaving {
    var leaving: ObservedState.Leaving = observedState.leaving ?? ObservedState.Leaving()
    let known = try state.previousHosts(of: observedState.cluster).filter { fleet[$0.name] != nil }
    guard observedState.cluster.manages(.allNodes), !known.isEmpty else { return leaving }
    let api = try await unlessDown {
      try await clients.withAnyAPI {
        (try await $0.nodes(), try await $0.serverAddresses(), try await $0.kubeletEvents())
      }
    }
    guard let (nodes, servers, events) = api else {
      leaving.isPartial = true
      return leaving
    }
    let members = observedState.etcd?.leaving.filter { !$0.hasLostData }.map(\.name) ?? []
    func node(of host: KnownHost) -> NodeStatus? { nodes.first { $0.name == host.name } }
    func serves(_ host: KnownHost) -> Bool {
      host.isLeaving || node(of: host)?.ready == true || servers.contains(host.nodeIP)
        || members.contains(host.name)
    }
    func isMember(_ host: KnownHost) -> Bool { serves(host) || node(of: host) != nil }
    // A host that has come back cannot register, so only its events show which cluster it calls.
    func isCalling(_ host: KnownHost) -> Bool {
      guard !isMember(host), observedState.restore == nil, let last = events[host.name]
      else { return false }
      return last.advanced(bySeconds: 6 * 60) > Timestamp.now()
    }
    let found = known.filter { isMember($0) || events[$0.name] != nil }
    let answers = try await fleet.each(of: found.map(\.name)) { try await $0.access.probe() }
    for host in found where !leaving.lostNodes.contains(host.name) {
      switch answers[host.name] {
      case .success(let probe) where host.isMachine(with: probe.facts, in: observedState):
        let kubelet = ResourceID(kind: Unit.kind, name: "kubelet.service")
        let hasKubelet: Bool = try Manifest.parse(probe.manifest).entries.contains {
          $0.id == kubelet
        }
        let isBroken: Bool =
          hasKubelet && !serves(host)
          ? try await servesNoCopy(host, probe.facts, observedState) : false
        if serves(host) || isBroken || hasKubelet && isCalling(host) {
          var spec = host.spec
          // A host with a Node is a worker, even if an interrupted run began to remove that role.
          if node(of: host) != nil { spec.roles.insert(.worker) }
          leaving.departures += try state.departures(of: [spec], [host.name: probe])
        } else if hasKubelet {
          let remedy: Remedy =
            "unless it serves a restored copy, run `systemctl stop kubelet` there and then `kubewright up`, or \(.resetDepartedHost(host.name))"
          leaving.remaining.append(
            host.remains("its kubelet does not report to this cluster", remedy: remedy)
          )
        } else if isMember(host) {
          // This machine never had a kubelet. The Node is from a previous machine of the same name.
          leaving.lostNodes.append(host.name)
        }
      case _ where !isMember(host): continue
      case _ where node(of: host)?.ready == false: leaving.lostNodes.append(host.name)
      case .success where !host.isLeaving:
        leaving.remaining.append(host.remains("\(host.ssh.address) is another machine now"))
      case .failure(let failure) where node(of: host) != nil || servers.contains(host.nodeIP):
        leaving.remaining.append(host.remains(failure.cause))
      default: continue
      }
    }
    return leaving
  }

  /// Returns whether the host of an unready Node is known not to serve a copy of this cluster.
  ///
  /// That holds if its kubelet has stopped, or reports `Ready=False` to this cluster.
  private func servesNoCopy(_ host: KnownHost, _ facts: HostFacts, _ observedState: ObservedState)
    async throws
    -> Bool
  {
    // Restored data has the nodes of the original cluster.
    guard observedState.restore == nil else { return false }
    guard facts.listening.contains(where: { $0.port == 10250 || $0.binary == "kubelet" }) else {
      return true
    }
    let node: JSONValue? = try await clients.withAnyAPI {
      try await $0.get("/api/v1/nodes/\(host.name)")
    }
    return node.map(NodeView.init)?.condition("Ready")?.isFalse == true
  }
}

extension KnownHost {
  /// The failure for a host that is not in the spec, and still has a node or an API server.
  func remains(_ why: String, remedy: Remedy? = nil) -> Failure {
    let usual: Remedy =
      """
      fix SSH access and run `kubewright up`, or \(.resetDepartedHost(name)); if \
      the machine is gone, run `kubewright up` again in a minute, when its node is not Ready: that \
      plan names the volumes that are lost with it
      """
    return Failure(
      .state,
      host: name,
      "was removed from the spec, but stays in the cluster",
      why: why,
      remedy: remedy ?? usual
    )
  }
}

extension StateDirectory {
  /// Returns the departures of the `hosts` that were probed.
  func departures(of hosts: [HostSpec], _ probes: [String: ProbeResult]) throws -> [HostRemoval] {
    // A damaged record must not keep a host from being reset.
    let recorded = (try? facts()) ?? [:]
    let known: [KnownHost] = (try? knownHosts()) ?? []
    return try hosts.compactMap { host in
      try probes[host.name].map { probe in
        let manifest = try probe.entries(of: host.name)
        var departure = HostRemoval(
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
