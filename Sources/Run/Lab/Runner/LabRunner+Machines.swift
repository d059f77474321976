// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

extension LabRunner {
  func locked<Result>(_ body: () async throws -> Result) async throws -> Result {
    try await FileLock.hold(folder.lock) {
      throw Failure(
        .locked,
        "another process is changing the lab \(topology.name)",
        remedy: "wait until it has finished"
      )
    } body: {
      try await body()
    }
  }

  func machine(_ name: String) throws -> Machine {
    if let machine = topology.machine(named: name) { return machine }
    let names = topology.machines.map(\.name)
    throw Failure(
      .invalidInput,
      "the topology has no host '\(name)'",
      remedy: NearestSpelling.of(name, among: names).map { "did you mean '\($0)'?" }
        ?? "use one of \(names.joined(separator: ", "))"
    )
  }

  func start(_ machine: Machine) async throws {
    let directory = folder.directory(of: machine.name)
    if MachineProcess(at: directory)?.isAlive == true {
      return try await wait(for: machine) { try await shell.answers(machine) }
    }
    let scripts = MachineScripts(
      names: names,
      machine: machine,
      ports: fabric.ports(of: machine),
      gateway: topology.operatorAddress,
      directory: directory,
      binds: machine.isOperator ? try await operatorMounts.binds() : []
    )
    let boot = try await machine.kind.boot(scripts, cache: cache)
    try await step(boot.description, host: machine.name, progress) {
      try await clearGroups(of: machine.name)
      for file in [directory.process, directory.log] { unlink(file) }
      try TextFile.write(scripts.start, to: directory.startScript, mode: 0o755)
      try TextFile.write(boot.script, to: directory.machineScript, mode: 0o755)
      try await scripts.launch(underSystemd: TextFile.exists("/run/systemd/system"))
        .run("start the host", host: machine.name)
      try await wait(for: machine) { try await shell.answers(machine) }
    }
  }

  /// Waits until OSPF has converged, because sshd answers earlier.
  ///
  /// A configuration may keep routers apart on purpose, so a missing route is only a warning.
  func waitForRoutes() async throws {
    let cut: [String] = topology.links.flatMap(\.ends).filter {
      TextFile.exists(folder.directory(of: $0.machine).cut($0.interface))
    }.map(\.description)
    let routes: ExpectedRoutes = ExpectedRoutes(topology: topology, down: Set(cut))
    // With OSPF's default timers, the election on a broadcast link alone takes 40 s.
    let deadline: ContinuousClock.Instant = .now + .seconds(90)
    for machine in topology.machines {
      var missing: [IPAddress] = routes.addresses(for: machine)
      while !missing.isEmpty {
        // sshd may run in the management VRF.
        let table: String = try await shell.command(
          ["nsenter", "-t", "1", "-n", "ip", "-4", "route", "show"],
          on: machine
        ).run("list the routes", host: machine.name)
        missing = ExpectedRoutes.missing(missing, in: table)
        guard let first = missing.first else { break }
        guard ContinuousClock.now < deadline else {
          let text: String = "OSPF has no route to \(first); compare the routers' areas and timers"
          await progress(.warning(host: machine.name, text))
          break
        }
        await progress(.detail("\(machine.name): waiting for OSPF's route to \(first)"))
        try await Task.sleep(for: .milliseconds(300))
      }
    }
  }

  /// Waits until `isDone`, and fails if the machine's process ends or it is too slow.
  func wait(for machine: Machine, isDone: () async throws -> Bool) async throws {
    let directory = folder.directory(of: machine.name)
    let clock = ContinuousClock()
    let start = clock.now
    let pace = machine.kind.pace
    var wasSeen = false
    while true {
      let isAlive = MachineProcess(at: directory)?.isAlive == true
      if isAlive, try await isDone() { return }
      if wasSeen || clock.now - start > .seconds(10), !isAlive {
        throw Failure(
          .step,
          host: machine.name,
          "the host stopped while it was starting",
          why: console(directory),
          remedy: "see its console: \(directory.log)"
        )
      }
      wasSeen = wasSeen || isAlive
      guard clock.now - start < pace.boot else {
        throw Failure(
          .deadline,
          host: machine.name,
          "its sshd did not answer within \(pace.boot.components.seconds) s",
          why: console(directory),
          remedy: "see its console: \(directory.log); if it has booted, allow outgoing traffic on "
            + "\(names.lab) in this machine's firewall"
        )
      }
      try await Task.sleep(for: pace.pause)
    }
  }

  /// The last lines of a machine's console.
  private func console(_ directory: MachineDirectory) -> String {
    (TextFile.read(directory.log) ?? "").split(separator: "\n").suffix(8).joined(separator: "\n")
  }

  /// Removes a stopped machine's control groups, which works only when its last process has ended.
  func clearGroups(of name: String) async throws {
    let directory = folder.directory(of: name)
    let groups = (TextFile.read(directory.controlGroups) ?? "").split(separator: "\n").map(
      String.init
    )
    let clock = ContinuousClock()
    let start = clock.now
    while true {
      let left = groups.filter(TextFile.exists)
      if left.isEmpty { break }
      let outcome = try await LocalCommand(["find"] + left + ["-depth", "-type", "d", "-delete"])
        .outcome()
      if outcome.exitCode == 0 { break }
      guard clock.now - start < .seconds(15) else {
        throw Failure(
          .deadline,
          host: name,
          "some processes of the host do not end",
          why: outcome.error,
          remedy: "find them in cgroup.procs of these groups; they may be waiting for a disk"
        )
      }
      try await Task.sleep(for: .milliseconds(20))
    }
    unlink(directory.controlGroups)
  }

  func controlGroupRoots() throws -> [String] {
    let root = "/sys/fs/cgroup"
    let hierarchies = (try? FileManager.default.contentsOfDirectory(atPath: root)) ?? []
    return [root] + hierarchies.map { "\(root)/\($0)" }
  }

  /// Creates the SSH key for all hosts of the lab, unless it exists.
  func makeKey() async throws {
    guard !TextFile.exists(folder.publicKey) else { return }
    unlink(folder.key)
    try await LocalCommand([
      "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", names.lab, "-f", folder.key,
    ]).run("create the lab's key")
  }

  /// Fails if another interface of this machine has an address in the management network.
  func checkManagementNetwork() async throws {
    let listing = try await LocalCommand("ip", "-4", "-o", "address", "show").run("list addresses")
    for line in listing.split(separator: "\n") {
      let words = line.split(whereSeparator: \.isWhitespace)
      guard words.count > 3, words[1] != names.lab,
        let address = InterfaceAddress(String(words[3])),
        address.network.overlaps(topology.management)
      else { continue }
      throw Failure(
        .preflight,
        "this computer already uses the management network \(topology.management)",
        why: "the interface \(words[1]) has \(address)",
        remedy: "stop the lab that uses it, or set another management network in the topology"
      )
    }
  }

  /// Fails if this machine sends a host's traffic elsewhere, as the routing rules of a VPN can.
  func checkRoutes() async throws {
    let questions = topology.machines.map { "route get \($0.address)\n" }.joined()
    let routes = try await LocalCommand("ip", "-oneline", "-batch", "-")
      .run("find the routes to the lab's hosts", input: questions)
    for route in routes.split(separator: "\n") {
      let words = route.split(whereSeparator: \.isWhitespace)
      guard let device = words.drop(while: { $0 != "dev" }).dropFirst().first, device != names.lab
      else { continue }
      throw Failure(
        .preflight,
        "this machine routes \(words[0]) through \(device), not to the lab",
        why: "another route or a routing rule, such as a VPN's, takes precedence",
        remedy: "exclude \(topology.management) from the VPN, or set another management network "
          + "in the topology"
      )
    }
  }
}

extension MachineProcess {
  /// Reads the process that the machine's start script has recorded.
  init?(at directory: MachineDirectory) {
    guard let process = TextFile.read(directory.process).flatMap({ MachineProcess($0) }) else {
      return nil
    }
    self = process
  }
}
