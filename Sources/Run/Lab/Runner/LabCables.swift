// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Cuts and reconnects the cables between a lab's machines.
package struct LabCables: Sendable {
  let lab: LabContext

  package init(lab: LabContext) { self.lab = lab }

  /// Cuts the cable at `HOST:INTERFACE`: both ends lose their carrier, even after a reboot.
  ///
  /// On a segment of more than two machines, only this end is disconnected.
  /// - Throws: `Failure`: `invalidInput` if the topology has no such end, `state` if the lab is not
  ///   running.
  package func cut(_ end: String) async throws {
    try await setCable(at: end, isCut: true)
  }

  /// Reconnects a cable that was cut.
  package func reconnect(_ end: String) async throws {
    try await setCable(at: end, isCut: false)
  }

  /// Returns the ends that lose their carrier if the cable is cut at the end `text`.
  func disconnectedEnds(_ text: String) throws -> [LinkEnd] {
    let ends = lab.topology.links.flatMap { link in
      link.ends.map { (end: $0, disconnected: link.isCable ? link.ends : [$0]) }
    }
    if let match = ends.first(where: { $0.end.description == text }) { return match.disconnected }
    let names = ends.map(\.end.description)
    throw Failure(
      .invalidInput,
      "the topology has no link that ends at '\(text)'",
      remedy: NearestSpelling.of(text, among: names).map { "did you mean '\($0)'?" }
        ?? (names.isEmpty ? "add a link" : "use one of \(names.joined(separator: ", "))")
    )
  }

  private func setCable(at text: String, isCut: Bool) async throws {
    let ends = try disconnectedEnds(text)
    guard Files.exists(lab.directory.path) else {
      throw Failure(.state, "the lab is not running", remedy: "start it: kubewright lab up")
    }
    try await lab.locked {
      for end in ends {
        let file = lab.directory.directory(of: end.machine).cut(end.interface)
        if isCut { try Files.writeUnsynced("", to: file) } else { unlink(file) }
        let machine = try lab.machine(end.machine)
        let port = lab.fabric.ports(of: machine).first { $0.interface == end.interface }
        // A stopped machine has no port. It reads the marker file when it boots.
        if let port, MachineProcess(at: lab.directory.directory(of: end.machine))?.isAlive == true {
          try await LocalCommand([
            "ip", "-n", lab.names.lab, "link", "set", "dev", port.name, isCut ? "down" : "up",
          ]).run("\(isCut ? "cut" : "reconnect") the cable at \(end)")
        }
      }
    }
  }
}
