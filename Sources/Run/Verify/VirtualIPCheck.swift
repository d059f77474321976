// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Facts
import Spec
import Values

/// Checks that exactly one host has the virtual IP, and that the API answers there.
struct VirtualIPCheck: Sendable {
  let cluster: ClusterSpec
  let clients: ClusterClients
  let probe: Verifier.Probing

  func run(_ retries: RetryWindow) async throws -> [Check] {
    guard let address = cluster.controlPlane.virtualIP else { return [] }
    let servers = cluster.hosts(with: .controlPlane).map(\.name)
    let check = try await Check.run("api", "virtual IP \(address)", retries: retries) {
      let holders = try await probe(servers).filter { $0.value.addresses.contains(address) }.keys
      guard let holder = holders.first else {
        let remedy = "see `journalctl -u kubewright-keepalived` on a control-plane host"
        throw CheckFailure("no host has the virtual IP: \(remedy)", isTransient: true)
      }
      guard holders.count == 1 else {
        throw CheckFailure(
          "\(holders.sorted().joined(separator: " and ")) have the virtual IP at the same time: "
            + "let VRRP (IP protocol 112) pass between them",
          isTransient: true
        )
      }
      // Connect from another control plane host. This machine may have no route to the virtual IP,
      // and only traffic between hosts reveals a cloud network that drops it.
      let client = cluster.hosts.first { $0.name != holder && servers.contains($0.name) }?.name
      do {
        let way = try await clients.forwards.address(cluster.clientAddress, from: client ?? holder)
        _ = try await clients.withAPI(at: way) { try await $0.readiness() }
      } catch is Failure {
        throw CheckFailure(
          "\(holder) has the virtual IP, but \(client ?? holder) does not reach the API there: "
            + "the network must let hosts claim additional addresses, which clouds do not",
          isTransient: true
        )
      }
      return "on \(holder)"
    }
    return [check]
  }
}
