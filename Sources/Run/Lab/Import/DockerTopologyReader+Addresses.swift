// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

extension DockerTopologyReader {
  /// The first automatic address, as an offset in the management network: the operator has the one
  /// before it, as in Docker.
  private static let firstOffset: UInt32 = 2

  /// Returns the management network of the topology or, if it has none, of the switches'
  /// configurations.
  mutating func management(_ entry: Entry?, _ cabling: [Cabling]) -> CIDR {
    if let entry { return document.management(entry) ?? Topology.standardManagement }
    let endpoints = cabling.filter(\.isManagement).flatMap(\.ends)
    if let end = endpoints.first(where: { $0.address != nil }), let address = end.address {
      guard let problem = DecodingContext.managementProblem(address.network) else {
        return address.network
      }
      document.error(at: end.entry, problem.message, allowed: problem.allowed)
    }
    if let configured = devices.lazy.compactMap({ $0.configuration.management }).first {
      guard let problem = DecodingContext.managementProblem(configured.value.network) else {
        return configured.value.network
      }
      report(.error, configured.position, problem.message)
    }
    return Topology.standardManagement
  }

  /// Returns the links with the addresses of the topology and the configurations.
  mutating func address(_ cabling: [Cabling], _ management: CIDR) -> [NetworkLink] {
    cabling.map { cabling in
      var link = NetworkLink([])
      for end in cabling.ends {
        var position = end.entry.node.position
        var address = end.address
        let configured = devices.first { $0.name == end.device }?.configuration.interfaces.first {
          $0.name == end.interface && $0.kind == .ethernet
        }?.address
        if let configured {
          position = configured.position
          if let address, address != configured.value {
            report(
              .error,
              position,
              "\(configured.value) differs from the address of \(end.device):\(end.interface) in the topology, \(address)"
            )
          }
          address = configured.value
        }
        if let address {
          let name = "\(end.device):\(end.interface)"
          if let problem = rules.claim(address, on: name, management) {
            report(.error, position, problem)
          }
        }
        link.ends.append(LinkEnd(machine: end.device, interface: end.interface, address: address))
        if let problem = TopologyRules.problem(of: link) {
          report(.error, position, problem)
          link.ends[link.ends.count - 1].address = nil
        }
      }
      return link
    }
  }

  /// Returns the machines with the settings of their configurations.
  mutating func machines(
    _ links: [NetworkLink],
    _ cabling: [Cabling],
    _ management: CIDR
  ) -> [Machine] {
    var addresses: [String: IPAddress] = [:]
    let ends = cabling.filter(\.isManagement).flatMap(\.ends)
    for device in devices {
      var given: SwitchConfiguration.Located<InterfaceAddress>?
      if let end = ends.first(where: { $0.device == device.name }), let address = end.address {
        given = .init(value: address, position: end.entry.node.position)
      }
      guard let given = given ?? device.configuration.management else { continue }
      if given.value.network != management {
        report(
          .warning,
          given.position,
          "ignored: \(given.value) is not in the management network \(management)"
        )
      } else if let problem = rules.claim(given.value.address, of: device.name, in: management) {
        report(.error, given.position, problem)
      } else {
        addresses[device.name] = given.value.address
      }
    }
    var machines: [Machine] = []
    for device in devices {
      let address =
        addresses[device.name]
        ?? rules.freeAddress(in: management, from: Self.firstOffset, for: device.name)
      if let address {
        machines.append(machine(device, address, links, management))
      } else {
        document.error(at: device.entry, "the management network \(management) has no address left")
      }
    }
    return machines
  }

  private mutating func machine(
    _ device: Device,
    _ address: IPAddress,
    _ links: [NetworkLink],
    _ management: CIDR
  ) -> Machine {
    let settings = device.settings
    let configuration = device.configuration
    var machine = Machine(
      name: device.name,
      address: address,
      userland: settings.userland,
      system: settings.system ?? .linux,
      memory: settings.memory,
      node: settings.specFields
    )
    machine.hostname = configuration.hostname?.value.lowercased() ?? device.name
    machine.isOperator = settings.isOperator ?? false
    machine.kernelArguments = settings.kernelArguments ?? []
    if machine.system.isSwitch {
      machine.managementVRF = configuration.interfaces.last { $0.kind == .management }?.vrf
    }
    machine.isRouter = configuration.forwardsPackets
    let ends = links.flatMap(\.ends).filter { $0.machine == device.name }
    let cabled = Set(ends.map(\.interface))
    for interface in configuration.interfaces {
      guard let address = interface.address else { continue }
      switch interface.kind {
      case .management: break
      case .ethernet where !cabled.contains(interface.name):
        report(
          .warning,
          interface.position,
          "left out: no link of the topology ends at \(device.name):\(interface.name)"
        )
      case .ethernet: break
      case .loopback:
        machine.loopbacks.append(address.value)
        let end = "\(device.name):\(interface.label)"
        if let problem = rules.claim(address.value, on: end, management) {
          report(.error, address.position, problem)
        }
      }
    }
    let networks = [management] + ends.compactMap { $0.address?.network }
    for route in configuration.routes where !machine.routes.contains(route.value) {
      if networks.contains(where: { $0.contains(route.value.nextHop) }) {
        machine.routes.append(route.value)
      } else {
        report(
          .warning,
          route.position,
          "left out: no network of \(device.name) has the next hop \(route.value.nextHop)"
        )
      }
    }
    machine.ospf = configuration.ospf(over: cabled.union(["eth0"]))
    if machine.ospf != nil, !machine.userland.packages.contains("frr") {
      machine.userland.packages.append("frr")
    }
    if machine.system == .eosVM {
      for problem in VirtualSwitch.problems(with: machine) {
        document.error(at: device.entry, problem)
      }
    } else if !machine.kernelArguments.isEmpty {
      document.error(
        at: device.entry,
        "'\(device.name)' shares this machine's kernel; "
          + "remove kernelArguments, or set system: eos-vm"
      )
    }
    return machine
  }
}

extension SwitchConfiguration {
  /// The address of the management interface; the last one if there are several.
  var management: Located<InterfaceAddress>? {
    interfaces.last { $0.kind == .management && $0.address != nil }?.address
  }
}
