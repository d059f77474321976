// SPDX-License-Identifier: Apache-2.0

import Values

/// The addresses that each router of a lab learns over OSPF.
struct ExpectedRoutes: Sendable {
  let topology: Topology
  /// The ends of the cables that are cut.
  let down: Set<String>

  /// Returns the addresses that other routers announce to `machine`.
  func addresses(for machine: Machine) -> [IPAddress] {
    var reached: Set<String> = [machine.name]
    var open: [String] = [machine.name]
    while let name = open.popLast() {
      for link in topology.links {
        let routers: [String] = link.ends.filter(speaksOSPF).map(\.machine)
        guard routers.contains(name) else { continue }
        open += routers.filter { reached.insert($0).inserted }
      }
    }
    return topology.machines.filter { $0.name != machine.name && reached.contains($0.name) }
      .flatMap { router in
        let ends: [LinkEnd] = topology.links.flatMap(\.ends).filter {
          $0.machine == router.name && !down.contains($0.description)
        }
        return (router.loopbacks + ends.compactMap(\.address)).map(\.address).filter {
          router.announces($0)
        }
      }
  }

  /// Returns the addresses that only a default route covers in the output of `ip route show`.
  static func missing(_ addresses: [IPAddress], in routes: String) -> [IPAddress] {
    let networks: [CIDR] = routes.split(separator: "\n").compactMap { line in
      let target: String = String(line.prefix { $0 != " " })
      return CIDR(target.contains("/") ? target : target + "/32")
    }
    return addresses.filter { address in !networks.contains { $0.contains(address) } }
  }

  private func speaksOSPF(_ end: LinkEnd) -> Bool {
    guard !down.contains(end.description), let machine = topology.machine(named: end.machine),
      let address = end.address?.address
    else { return false }
    return machine.announces(address)
      && machine.ospf?.interfaces.contains { $0.name == end.interface } == true
  }
}

extension Machine {
  fileprivate func announces(_ address: IPAddress) -> Bool {
    ospf?.networks.contains { $0.prefix.contains(address) } == true
  }
}
