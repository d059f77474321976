// SPDX-License-Identifier: Apache-2.0

import Values

/// The network of a lab: a network namespace with a bridge for the management network and one for
/// each link.
///
/// Only one interface is outside the namespace. This machine's bridge filters and the names of
/// other labs therefore have no effect, and deleting the namespace removes everything. Because each
/// link has a bridge, an interface stays when the machine at the other end reboots.
struct LabNetwork: Sendable, Equatable {
  let names: LabNames
  let topology: Topology

  /// The connection of a machine's interface.
  struct Port: Sendable, Equatable {
    /// The port's name in the namespace.
    var name: String
    var bridge: String
    /// The machine's interface.
    var interface: String
    var hardwareAddress: String
    var address: InterfaceAddress?
  }

  /// Makes a bridge forward frames such as LLDP, because a link is a cable and not a switch.
  ///
  /// The kernel never forwards the three lowest group addresses.
  private static let forwardAll = 0xfff8

  private var operatorAddress: InterfaceAddress {
    InterfaceAddress(address: topology.operatorAddress, prefix: topology.management.prefix)
  }

  /// Returns all ports of a machine, eth0 first.
  func ports(of machine: Machine) -> [Port] {
    let index = topology.machines.firstIndex { $0.name == machine.name } ?? 0
    var ports = [
      Port(
        name: "m\(index)",
        bridge: "management",
        interface: "eth0",
        hardwareAddress: names.hardwareAddress(machine.name, "eth0"),
        address: InterfaceAddress(address: machine.address, prefix: topology.management.prefix)
      )
    ]
    for (number, link) in topology.links.enumerated() {
      for (side, end) in link.ends.enumerated() where end.machine == machine.name {
        ports.append(
          Port(
            name: "l\(number)p\(side)",
            bridge: "l\(number)",
            interface: end.interface,
            hardwareAddress: names.hardwareAddress(machine.name, end.interface),
            address: end.address
          )
        )
      }
    }
    return ports
  }

  /// A POSIX sh script that creates the missing parts of the network.
  var setupScript: String {
    var lines = [
      "set -eu",
      "lab=\(names.lab)",
      #"[ -e "/run/netns/$lab" ] || ip netns add "$lab""#,
      #"inside() { ip -n "$lab" "$@"; }"#,
      "bridge() {",
      #"  inside link show dev "$1" >/dev/null 2>&1 || inside link add name "$1" type bridge"#,
      #"  inside link set dev "$1" type bridge mcast_snooping 0 group_fwd_mask "$2""#,
      #"  inside link set dev "$1" up"#,
      "}",
      "bridge management 0",
      // A bridge would take the lowest address of its ports, which a reboot can change.
      "inside link set dev management address " + names.hardwareAddress("", "management"),
    ]
    lines += topology.links.indices.map { "bridge l\($0) \(Self.forwardAll)" }
    lines += [
      // udev replaces a random address a moment later (MACAddressPolicy in systemd.link(5)).
      "address=" + names.hardwareAddress("", "operator"),
      #"ip link show dev "$lab" >/dev/null 2>&1 ||"#,
      #"  ip link add name "$lab" address "$address" type veth peer name operator netns "$lab""#,
      "inside link set dev operator master management",
      "inside link set dev operator up",
      #"ip address replace \#(operatorAddress) dev "$lab""#,
      #"ip link set dev "$lab" up"#,
    ]
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns a POSIX sh script that removes the network, or what is left of it.
  static func removalScript(lab: String) -> String {
    #"""
    lab=\#(lab)
    ip link delete dev "$lab" 2>/dev/null || :
    [ ! -e "/run/netns/$lab" ] || ip netns delete "$lab"
    # iproute2 mounts this directory over itself when it creates the first namespace.
    if [ -d /run/netns ] && [ -z "$(ls -A /run/netns)" ]; then
      umount /run/netns 2>/dev/null || :
    fi

    """#
  }
}

/// The names of everything that a lab creates on this machine.
///
/// They depend on the topology's name and the lab's directory, so that two clones of a repository
/// can run their labs at the same time.
struct LabNames: Sendable, Equatable {
  /// `kwl-NAME-HASH`, at most 15 characters: the lab's network namespace, its interface on this
  /// machine and its control group.
  let lab: String

  init(topology: String, directory: String) {
    let hash = Digest(of: "\(topology)\n\(directory)").hex.prefix(5)
    var head = String(topology.prefix(5))
    while head.hasSuffix("-") { head.removeLast() }
    lab = "kwl-\(head)-\(hash)"
  }

  /// Returns a machine's name for systemd-nspawn and this machine's systemd; at most 64 bytes.
  func machine(_ host: String) -> String { "\(lab)-\(host)" }

  /// Returns a locally administered MAC address, which is always the same for an interface.
  func hardwareAddress(_ host: String, _ interface: String) -> String {
    let digits = Array(Digest(of: "\(lab) \(host) \(interface)").hex)
    let octets = (0..<5).map { String(digits[(2 * $0)..<(2 * $0 + 2)]) }
    return (["02"] + octets).joined(separator: ":")
  }
}
