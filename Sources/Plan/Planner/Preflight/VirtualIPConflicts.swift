// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Spec
package import Values

/// Checks that the control-plane hosts can hold the virtual IP, and that no other machine uses it.
package struct VirtualIPConflicts {
  private let cluster: ClusterSpec
  private let hosts: [ProbedHost]

  package init(cluster: ClusterSpec, facts: [String: HostFacts]) {
    self.cluster = cluster
    hosts = cluster.hosts.compactMap { host in
      facts[host.name].map { ProbedHost(spec: host, facts: $0) }
    }
  }

  private var servers: [ProbedHost] { hosts.filter { $0.spec.roles.contains(.controlPlane) } }

  /// The virtual IP, if no host has been given it yet.
  private var newAddress: IPAddress? {
    cluster.controlPlane.virtualIP.flatMap { address in
      hosts.contains { $0.facts.keepalived?.virtualIP == address } ? nil : address
    }
  }

  /// The errors that can be detected from the host facts alone.
  var faults: [Failure] {
    guard let address = cluster.controlPlane.virtualIP else { return endpointFaults }
    let own = servers.compactMap { fault(of: $0, address) }
    guard own.isEmpty, newAddress != nil else { return own }
    return hosts.filter { $0.facts.addresses.contains(address) }
      .map { Self.inUse(address, on: $0.spec.name, why: "this host has it") }
  }

  /// The host and the script that probe whether another machine has the virtual IP.
  ///
  /// It is nil if no probe is needed.
  package var question: (host: String, script: String)? {
    guard let address = newAddress, let host = servers.first,
      let interface = try? VirtualIP.interface(for: address, on: host.spec, facts: host.facts)
    else { return nil }
    return (host.spec.name, NeighborProbe.script(for: address, on: interface))
  }

  /// Returns an error if the output of the `question` script shows that a machine has the address.
  package func fault(in answer: String, of host: String) -> Failure? {
    guard let address = newAddress, let machine = NeighborProbe.hardwareAddress(in: answer) else {
      return nil
    }
    return Self.inUse(address, on: host, why: "the machine \(machine) answers for it")
  }

  private static func inUse(_ address: IPAddress, on host: String, why: String) -> Failure {
    Failure(
      .preflight,
      host: host,
      "the virtual IP \(address) is in use",
      why: why,
      remedy: "set spec.controlPlane.virtualIP to a free address, or release this address"
    )
  }

  private func fault(of host: ProbedHost, _ address: IPAddress) -> Failure? {
    do throws(Failure) {
      _ = try VirtualIP.interface(for: address, on: host.spec, facts: host.facts)
    } catch { return error }
    // Hosts that already have the virtual IP are not checked, so that a later edit of the user's
    // own keepalived cannot keep `up` from renewing certificates.
    guard let found = host.facts.keepalived, found.virtualIP != address else { return nil }
    let id = VirtualIP.routerID(of: address)
    let hasAddress = found.addresses.contains(address)
    guard hasAddress || found.routerIDs.contains(id) else { return nil }
    return Failure(
      .preflight,
      host: host.spec.name,
      "its own keepalived conflicts with the virtual IP \(address)",
      why: hasAddress
        ? "/etc/keepalived has that address"
        : "/etc/keepalived has the virtual_router_id \(id), which is derived from that address",
      remedy: "choose another address, or run `systemctl disable --now keepalived` on the host"
    )
  }

  /// The errors if the endpoint is the virtual IP that this run removes.
  ///
  /// A connection test would miss this: the address answers during planning, and is gone after the
  /// first stage.
  private var endpointFaults: [Failure] {
    guard let address = cluster.controlPlane.endpoint?.address,
      hosts.contains(where: { $0.facts.keepalived?.virtualIP == address })
    else { return [] }
    return [
      Failure(
        .preflight,
        "nodes would lose API access at the endpoint \(address)",
        why: "it is the virtual IP, which is removed without spec.controlPlane.virtualIP",
        remedy: "run `kubewright up` with neither key first, and then set up the endpoint"
      )
    ]
  }
}
