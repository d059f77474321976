// SPDX-License-Identifier: Apache-2.0

import Values

/// The configuration files of FRR, which runs OSPF on a machine.
struct RoutingFiles: Sendable, Equatable {
  let hostname: String
  let ospf: OSPF
  /// The subnets of a switch's interfaces and static routes; nil for a Linux router.
  ///
  /// EOS advertises only the subnets in its configuration. FRR would advertise any bridge's subnet.
  var configured: [CIDR]?

  private var networks: [OSPF.Network] {
    guard let configured else { return ospf.networks }
    return configured.compactMap { (subnet: CIDR) -> OSPF.Network? in
      ospf.networks.first { $0.prefix.contains(subnet.base) && $0.prefix.prefix <= subnet.prefix }
        .map { OSPF.Network(prefix: subnet, area: $0.area) }
    }
  }

  /// `/etc/frr/frr.conf`.
  ///
  /// Only interfaces with a cable look for neighbours. All others are passive, including those that
  /// appear later, so FRR sends no OSPF packets to pods.
  var configuration: String {
    var lines = [
      "frr defaults traditional", "hostname \(hostname)", "log syslog warnings",
      "service integrated-vtysh-config",
    ]
    for interface in ospf.interfaces {
      lines += ["interface \(interface.name)", " no ip ospf passive"]
      lines.append(" ip ospf retransmit-interval 2")
      if interface.isPointToPoint { lines.append(" ip ospf network point-to-point") }
      if let cost = interface.cost { lines.append(" ip ospf cost \(cost)") }
      if let interval = interface.helloInterval {
        lines.append(" ip ospf hello-interval \(interval)")
      }
      if let interval = interface.deadInterval {
        lines.append(" ip ospf dead-interval \(interval)")
      }
      lines.append("exit")
    }
    if let configured {
      lines += configured.map { "ip prefix-list configured permit \($0)" }
      lines += [
        "route-map configured permit 1", " match ip address prefix-list configured", "exit",
      ]
    }
    let filter: String = configured == nil ? "" : " route-map configured"
    lines.append("router ospf")
    if let id = ospf.routerID { lines.append(" ospf router-id \(id)") }
    if ospf.redistributesConnected { lines.append(" redistribute connected\(filter)") }
    if ospf.redistributesStatic {
      // The static routes are in the kernel, not in FRR's configuration.
      lines += [" redistribute static", " redistribute kernel\(filter)"]
    }
    // FRR's defaults of 5 s and 1 s would delay every change, although the lab has only a few
    // links.
    lines += [" timers throttle lsa all 100", " timers lsa min-arrival 50"]
    lines.append(" passive-interface default")
    lines += networks.map { " network \($0.prefix) area \($0.area)" }
    lines.append("exit")
    return lines.joined(separator: "\n") + "\n"
  }

  /// `/etc/frr/daemons`.
  static let daemons = """
    ospfd=yes
    vtysh_enable=yes
    zebra_options="  -A 127.0.0.1 -s 90000000"
    ospfd_options="  -A 127.0.0.1"

    """
}
