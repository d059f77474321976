// SPDX-License-Identifier: Apache-2.0

import Artifacts
package import Values

/// A valid topology: machines, the management network that connects them to the operator, and the
/// links between them.
///
/// Both formats of topology files are read into this type.
package struct Topology: Sendable, Equatable {
  package var name: String
  /// The network of every machine's eth0; its first address is the operator's.
  package var management: CIDR
  /// In the order of the file.
  package var machines: [Machine]
  package var links: [NetworkLink] = []
  /// Fields of the cluster's spec, from the topology file.
  package var cluster: [SpecField] = []

  /// The default management network.
  static let standardManagement = CIDR(base: IPAddress(raw: 0xAC1E_4D00), prefix: 24)

  /// The operator's own address on the management network.
  package var operatorAddress: IPAddress { IPAddress(raw: management.base.raw + 1) }

  package func machine(named name: String) -> Machine? {
    machines.first { $0.name == name }
  }
}

/// The distribution and the packages of a machine's root file system.
package struct Userland: Sendable, Hashable {
  package var distribution = Distribution.debian
  /// The release's code name, as the distribution's archive spells it.
  package var release = Distribution.debian.standardRelease
  package var architecture = Architecture.amd64
  /// Packages in addition to those of every machine.
  package var packages = Userland.defaultPackages

  /// The packages that a Kubernetes node needs in addition to a minimal system.
  package static let defaultPackages = [
    "conntrack", "containerd", "ethtool", "haproxy", "iptables", "ipset", "runc", "socat",
  ]

  /// The packages of a switch: routing protocols, Docker, and a login that is not root.
  package static let switchPackages = [
    "conntrack", "docker.io", "ethtool", "frr", "iptables", "ipset", "socat", "sudo",
  ]

  /// Debian's name for the architecture.
  package var debianArchitecture: String { architecture.debianName }
}

/// A connection of machines: a cable between two, or a segment that more than two share.
package struct NetworkLink: Sendable, Hashable {
  /// At least two, in the order of the file.
  package var ends: [LinkEnd]

  package init(_ ends: [LinkEnd]) {
    self.ends = ends
  }

  package init(_ ends: LinkEnd...) {
    self.ends = ends
  }

  /// Whether it connects only two machines, so that both lose their carrier if it is cut.
  package var isCable: Bool { ends.count == 2 }
}

/// One end of a link: the interface of a machine.
package struct LinkEnd: Sendable, Hashable, CustomStringConvertible {
  package var machine: String
  package var interface: String
  package var address: InterfaceAddress?

  package var description: String { "\(machine):\(interface)" }
}
