// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Checks the routes to a lab's machines, and between the machines.
struct LabNetworkChecks: Sendable {
  let lab: LabContext

  /// Fails if another interface of this machine has an address in the management network.
  func checkManagementNetwork() async throws {
    let listing = try await LocalCommand("ip", "-4", "-o", "address", "show").run("list addresses")
    for line in listing.split(separator: "\n") {
      let words = line.split(whereSeparator: \.isWhitespace)
      guard words.count > 3, words[1] != lab.names.lab,
        let address = InterfaceAddress(String(words[3])),
        address.network.overlaps(lab.topology.management)
      else { continue }
      throw Failure(
        .preflight,
        "this machine already uses the management network \(lab.topology.management)",
        why: "the interface \(words[1]) has \(address)",
        remedy: "stop the lab that uses it, or set another management network in the topology"
      )
    }
  }

  /// Fails if this machine sends a host's traffic elsewhere, as the routing rules of a VPN can.
  func checkRoutes() async throws {
    let questions = lab.topology.machines.map { "route get \($0.address)\n" }.joined()
    let routes = try await LocalCommand("ip", "-oneline", "-batch", "-")
      .run("find the routes to the lab's hosts", input: questions)
    for route in routes.split(separator: "\n") {
      let words = route.split(whereSeparator: \.isWhitespace)
      guard let device = words.drop(while: { $0 != "dev" }).dropFirst().first,
        device != lab.names.lab
      else { continue }
      throw Failure(
        .preflight,
        "this machine routes \(words[0]) through \(device), not to the lab",
        why: "another route or a routing rule, such as a VPN's, takes precedence",
        remedy:
          "exclude \(lab.topology.management) from the VPN, or set another management network "
          + "in the topology"
      )
    }
  }

  /// Waits until OSPF has converged, because sshd answers earlier.
  ///
  /// A configuration may keep routers apart on purpose, so a missing route is only a warning.
  func waitForRoutes() async throws {
    let cut: [String] = lab.topology.links.flatMap(\.ends).filter {
      Files.exists(lab.directory.directory(of: $0.machine).cut($0.interface))
    }.map(\.description)
    let routes: ExpectedRoutes = ExpectedRoutes(topology: lab.topology, down: Set(cut))
    // With OSPF's default timers, the election on a broadcast link alone takes 40 s.
    let deadline: ContinuousClock.Instant = .now + .seconds(90)
    for machine in lab.topology.machines {
      var missing: [IPAddress] = routes.addresses(for: machine)
      while !missing.isEmpty {
        // sshd may run in the management VRF.
        let table: String = try await lab.shell.command(
          ["nsenter", "-t", "1", "-n", "ip", "-4", "route", "show"],
          on: machine
        ).run("list the routes", host: machine.name)
        missing = ExpectedRoutes.missing(missing, in: table)
        guard let first = missing.first else { break }
        guard ContinuousClock.now < deadline else {
          let text: String = "OSPF has no route to \(first); compare the routers' areas and timers"
          await lab.progress(.warning(host: machine.name, text))
          break
        }
        await lab.progress(.detail("\(machine.name): waiting for OSPF's route to \(first)"))
        try await Task.sleep(for: .milliseconds(300))
      }
    }
  }
}
