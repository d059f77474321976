// SPDX-License-Identifier: Apache-2.0

import Values

/// The files with which a virtual machine sets up its disks, its network and apt.
struct GuestFiles: Sendable {
  let machine: Machine
  let ports: [LabNetwork.Port]
  let management: CIDR

  var all: [MachineSeed.File] {
    [
      .init(path: "etc/fstab", text: "/dev/vda / ext4 defaults 0 0\n/dev/vdb none swap sw 0 0\n"),
      // Only the lab's own script serves that address, and apt has already checked Debian's
      // signatures.
      .init(
        path: "etc/apt/sources.list",
        text: "deb [trusted=yes] http://[\(machine.packageServer)]/ ./\n"
      ),
    ] + ports.flatMap(files)
  }

  /// Returns the interface's name for udev, and its addresses for systemd-networkd.
  private func files(of port: LabNetwork.Port) -> [MachineSeed.File] {
    let path = "etc/systemd/network/10-\(port.interface)"
    let match = "[Match]\nPermanentMACAddress=\(port.hardwareAddress)\n\n"
    var network = ["[Network]", "IPv6AcceptRA=no"]
    if let address = port.address { network.append("Address=\(address)") }
    if port == ports.first { network += managementSettings }
    return [
      .init(path: path + ".link", text: match + "[Link]\nName=\(port.interface)\n"),
      .init(path: path + ".network", text: match + network.joined(separator: "\n") + "\n"),
    ]
  }

  /// The default routes that services need.
  ///
  /// The gateway addresses are not assigned to any machine, so packets cannot leave the lab, even
  /// if this machine is a router.
  private var managementSettings: [String] {
    [
      "Address=\(machine.address6)/64", "Gateway=\(management.base)", "Gateway=fe80::1", "",
      // Requests to a cloud metadata service fail immediately.
      "[Route]", "Destination=169.254.169.254/32", "Type=unreachable",
    ]
  }
}

extension Machine {
  /// The address on the management network at which a virtual machine finds its packages.
  ///
  /// It is an IPv6 address, because the topology may use every IPv4 address of that network.
  var packageServer: IPAddress { address6(inBlock: 1) }
}
