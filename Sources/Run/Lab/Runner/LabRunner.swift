// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Starts and stops the machines of a topology on this machine.
package struct LabRunner: Sendable {
  let lab: LabContext

  package init(lab: LabContext) { self.lab = lab }

  /// The maximum number of hosts that start concurrently; with hundreds, all would time out.
  private static let startsAtOnce = 16

  private var keys: LabKeys { LabKeys(lab: lab) }
  private var network: LabNetworkChecks { LabNetworkChecks(lab: lab) }
  private var starter: MachineStarter { MachineStarter(lab: lab) }
  private var controlGroups: LabControlGroups { LabControlGroups(lab: lab) }

  /// Starts the hosts that are not running, and waits until all answer and have their routes.
  /// - Throws: `Failure`: `preflight` if this machine already uses the management network,
  ///   `locked` while another process changes the lab, `step` or `deadline` with the console of a
  ///   host that does not start.
  package func up() async throws -> [LabHost] {
    try await network.checkManagementNetwork()
    try Files.makeDirectory(lab.directory.path, mode: 0o700)
    return try await lab.locked {
      var roots: [String: String] = [:]
      for machine in lab.topology.machines {
        roots[machine.name] = try await machine.kind.prepare(in: lab.cache, progress: lab.progress)
      }
      try await keys.makeKey()
      _ = try await lab.topology.machines.concurrentMap { [roots] machine in
        try await MachineDisk(
          topology: lab.topology,
          machine: machine,
          ports: lab.fabric.ports(of: machine),
          directory: lab.directory.directory(of: machine.name),
          labDirectory: lab.directory
        ).make(over: roots[machine.name] ?? "", key: machine.kind.rootFileSystem.key)
      }
      try Files.writeUnsynced(try keys.knownHosts(), to: lab.directory.knownHosts)
      try await LocalCommand("sh", "-s").run(
        "create the lab's network",
        input: lab.fabric.setupScript
      )
      try await network.checkRoutes()
      for machines in lab.topology.machines.chunks(of: Self.startsAtOnce) {
        try await withThrowingTaskGroup { group in
          for machine in machines {
            group.addTask { try await starter.start(machine) }
          }
          try await group.waitForAll()
        }
      }
      try await network.waitForRoutes()
      return try lab.topology.machines.map(keys.host)
    }
  }

  /// Stops the hosts, and removes everything that the lab created, except the cached root file
  /// systems.
  ///
  /// This includes hosts that are no longer in the topology.
  package func down() async throws {
    guard Files.exists(lab.directory.path) else {
      try await LocalCommand("sh", "-s").run(
        "remove the lab's network",
        input: LabNetwork.removalScript(lab: lab.names.lab)
      )
      return
    }
    try await lab.locked {
      for name in lab.directory.machines {
        MachineProcess(at: lab.directory.directory(of: name))?.kill()
      }
      for name in lab.directory.machines { try await controlGroups.remove(of: name) }
      try await LocalCommand("sh", "-s").run(
        "remove the lab's network",
        input: LabNetwork.removalScript(lab: lab.names.lab)
      )
      controlGroups.removeParents()
      // Nothing should be mounted under the directory. If something is, its files must not be
      // deleted.
      try await LocalCommand(
        "rm",
        "-rf",
        "--one-file-system",
        lab.directory.hosts,
        lab.directory.path
      )
      .run(
        "remove \(lab.directory.path)"
      )
    }
  }

  /// Returns the states of the hosts, in the order of the topology.
  package func status() async throws -> [LabHostStatus] {
    let now = Int(time(nil))
    return try await withThrowingTaskGroup { group in
      for (index, machine) in lab.topology.machines.enumerated() {
        group.addTask {
          let directory = lab.directory.directory(of: machine.name)
          var status = LabHostStatus(
            name: machine.name,
            address: machine.address,
            state: Files.exists(directory.madeFrom) ? .stopped : .absent,
            uptime: nil,
            cut: lab.fabric.ports(of: machine).map(\.interface).filter {
              Files.exists(directory.cut($0))
            }
          )
          if MachineProcess(at: directory)?.isAlive == true {
            status.state = try await lab.shell.answers(machine) ? .running : .starting
            let booted = Files.text(directory.booted)?.split(separator: "\n").first.flatMap {
              Int($0)
            }
            status.uptime = booted.map { max(0, now - $0) }
          }
          return (index, status)
        }
      }
      var all: [(Int, LabHostStatus)] = []
      for try await status in group { all.append(status) }
      return all.sorted { $0.0 < $1.0 }.map(\.1)
    }
  }

  /// Runs a command on a host as root, on this process's terminal.
  /// - Returns: its exit code; 255 if the host does not answer.
  /// - Throws: `Failure` (`unreachable`) if the host is not running.
  package func exec(host: String, command: [String]) async throws -> Int32 {
    let machine = try lab.machine(host)
    guard MachineProcess(at: lab.directory.directory(of: host))?.isAlive == true else {
      throw Failure(
        .unreachable,
        host: host,
        "the host is not running",
        remedy: "start it first: kubewright lab up"
      )
    }
    return try await lab.shell.command(command, on: machine, terminal: isatty(0) == 1)
      .runInForeground()
  }

  /// Reboots a host cleanly, and waits until it answers again.
  /// - Throws: `Failure` (`unreachable`) if it does not answer before the reboot.
  package func reboot(host: String) async throws {
    let machine = try lab.machine(host)
    guard let before = try await lab.shell.bootID(machine) else {
      throw Failure(
        .unreachable,
        host: host,
        "the host does not answer, so it cannot reboot cleanly",
        remedy: "cut its power and start it again: kubewright lab kill \(host); kubewright lab up"
      )
    }
    try await step("rebooting", host: host, lab.progress) {
      // The connection may close before the command returns.
      _ = try await lab.shell.command(["systemctl", "reboot"], on: machine).outcome()
      try await starter.wait(for: machine) {
        let boot = try await lab.shell.bootID(machine)
        return boot != nil && boot != before
      }
    }
  }

  /// Cuts a host's power: its processes end at once, and its disk is kept.
  ///
  /// With `losesDisk`, the disk is deleted too, and `up` creates a new machine with new keys.
  package func kill(host: String, losesDisk: Bool = false) async throws {
    let machine = try lab.machine(host)
    guard Files.exists(lab.directory.path) else { return }
    try await lab.locked {
      let directory = lab.directory.directory(of: machine.name)
      MachineProcess(at: directory)?.kill()
      try await controlGroups.remove(of: machine.name)
      guard losesDisk else { return }
      try await LocalCommand("rm", "-rf", "--one-file-system", directory.path).run(
        "remove \(directory.path)"
      )
    }
  }
}
