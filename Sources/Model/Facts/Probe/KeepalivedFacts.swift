// SPDX-License-Identifier: Apache-2.0

package import Values

/// The virtual addresses that are set up on a host.
package struct KeepalivedFacts: Sendable, Equatable, Codable {
  /// The virtual IP in Kubewright's configuration, whether the host has it now or not.
  package var virtualIP: IPAddress?
  /// The addresses in the configuration of the user's own keepalived, if that runs or is enabled.
  package var addresses: [IPAddress] = []
  /// Its virtual router IDs.
  package var routerIDs: [Int] = []

  /// Reads a line of keepalived.sh, and ignores other lines.
  mutating func read(_ key: String, _ value: String) {
    switch key {
    case "virtual-ip": virtualIP = IPAddress(value)
    case "keepalived-address":
      if let address = IPAddress(value) { ProbeReader.append(address, to: &addresses) }
    case "keepalived-router":
      if let number = Int(value) { ProbeReader.append(number, to: &routerIDs) }
    default: return
    }
  }
}

/// Asks a host which neighbor on its link owns an address.
package enum NeighborProbe {
  package static func script(for address: IPAddress, on interface: String) -> String {
    Shell.library(PackageResources.neighbour_sh)
      + "\nneighbour \(Shell.command([address.description, interface]))\n"
  }

  /// Returns the MAC address from the script's output; nil if no machine answered.
  package static func hardwareAddress(in output: String) -> String? {
    output.split(separator: "\n").first { $0.hasPrefix("neighbour ") }
      .map { ProbeReader.printable(String($0.dropFirst("neighbour ".count)), limit: 64) }
  }
}
