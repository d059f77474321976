// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Starts a machine, and waits until the machine has booted.
struct MachineStarter: Sendable {
  let lab: LabContext

  func start(_ machine: Machine) async throws {
    let directory = lab.directory.directory(of: machine.name)
    if MachineProcess(at: directory)?.isAlive == true {
      return try await wait(for: machine) { try await lab.shell.answers(machine) }
    }
    let scripts = MachineScripts(
      names: lab.names,
      machine: machine,
      ports: lab.fabric.ports(of: machine),
      gateway: lab.topology.operatorAddress,
      directory: directory,
      binds: machine.isOperator ? try await lab.operatorMounts.binds() : []
    )
    let boot = try await machine.kind.boot(scripts, cache: lab.cache)
    try await step(boot.description, host: machine.name, lab.progress) {
      try await LabControlGroups(lab: lab).remove(of: machine.name)
      for file in [directory.process, directory.log] { unlink(file) }
      try Files.writeUnsynced(scripts.start, to: directory.startScript, mode: 0o755)
      try Files.writeUnsynced(boot.script, to: directory.machineScript, mode: 0o755)
      try await scripts.launch(underSystemd: Files.exists("/run/systemd/system"))
        .run("start the host", host: machine.name)
      try await wait(for: machine) { try await lab.shell.answers(machine) }
    }
  }

  /// Waits until `isDone`, and fails if the machine's process ends or it is too slow.
  func wait(for machine: Machine, isDone: () async throws -> Bool) async throws {
    let directory = lab.directory.directory(of: machine.name)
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
            + "\(lab.names.lab) in this machine's firewall"
        )
      }
      try await Task.sleep(for: pace.pause)
    }
  }

  /// The last lines of a machine's console.
  private func console(_ directory: MachineDirectory) -> String {
    (Files.text(directory.log) ?? "").split(separator: "\n").suffix(8).joined(separator: "\n")
  }
}
