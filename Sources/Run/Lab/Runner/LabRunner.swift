// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Platform
import Values

/// Runs the machines of a topology on this machine.
///
/// All its state is in the lab's directory, so another process can continue at any time.
package struct LabRunner: Sendable {
  package let topology: Topology
  let folder: LabDirectory
  let names: LabNames
  let cache: RootFileSystemCache
  let artifacts: ArtifactStore
  let operatorMounts: OperatorMounts
  let progress: LabProgress

  /// Creates a runner, without any effect on the machine.
  ///
  /// `directory` is for the hosts' disks, keys and logs, `cache` for root file systems that labs
  /// share. Both may be relative, and need not exist. `workspace` is a directory that the lab's
  /// operator machine, if there is one, sees under the same path.
  package init(
    topology: Topology,
    directory: String,
    cache: String,
    workspace: String? = nil,
    progress: @escaping LabProgress
  ) {
    self.topology = topology
    folder = LabDirectory(directory)
    names = LabNames(topology: topology.name, directory: folder.path)
    self.cache = RootFileSystemCache(cache: LabDirectory(cache).path)
    artifacts = ArtifactStore(cache: LabDirectory(cache).path + "/artifacts")
    operatorMounts = OperatorMounts(
      workspace: workspace.map { LabDirectory($0).path },
      cache: LabDirectory(cache).path
    )
    self.progress = progress
  }

  /// With hundreds of hosts that start at the same time, none would answer before its deadline.
  private static let startsAtOnce = 16

  var shell: LabShell { LabShell(folder: folder) }
  var fabric: Fabric { Fabric(names: names, topology: topology) }

  /// Starts the hosts that are not running, and waits until all answer and have their routes.
  /// - Throws: `Failure`: `preflight` if this machine already uses the management network,
  ///   `locked` while another process changes the lab, `step` or `deadline` with the console of a
  ///   host that does not start.
  package func up() async throws -> [LabHost] {
    try await checkManagementNetwork()
    try TextFile.makeDirectory(folder.path, mode: 0o700)
    return try await locked {
      var roots: [String: String] = [:]
      for machine in topology.machines {
        roots[machine.name] = try await machine.kind.prepare(in: cache, progress: progress)
      }
      try await makeKey()
      _ = try await topology.machines.concurrentMap { [roots] machine in
        try await MachineDisk(
          topology: topology,
          machine: machine,
          ports: fabric.ports(of: machine),
          directory: folder.directory(of: machine.name),
          folder: folder
        ).make(over: roots[machine.name] ?? "", key: machine.kind.rootFileSystem.key)
      }
      try TextFile.write(try knownHosts(), to: folder.knownHosts)
      try await LocalCommand("sh", "-s").run("create the lab's network", input: fabric.setupScript)
      try await checkRoutes()
      for machines in topology.machines.chunks(of: Self.startsAtOnce) {
        try await withThrowingTaskGroup { group in
          for machine in machines {
            group.addTask { try await start(machine) }
          }
          try await group.waitForAll()
        }
      }
      try await waitForRoutes()
      return try topology.machines.map(host)
    }
  }

  /// Stops the hosts, and removes everything that the lab created, except the cached root file
  /// systems.
  ///
  /// This includes hosts that are no longer in the topology.
  package func down() async throws {
    guard TextFile.exists(folder.path) else {
      try await LocalCommand("sh", "-s").run(
        "remove the lab's network",
        input: Fabric.removalScript(lab: names.lab)
      )
      return
    }
    try await locked {
      for name in folder.machines {
        MachineProcess(at: folder.directory(of: name))?.kill()
      }
      for name in folder.machines { try await clearGroups(of: name) }
      try await LocalCommand("sh", "-s").run(
        "remove the lab's network",
        input: Fabric.removalScript(lab: names.lab)
      )
      for hierarchy in try controlGroupRoots() { rmdir("\(hierarchy)/\(names.lab)") }
      // Nothing should be mounted below. If something is, its files must not be deleted.
      try await LocalCommand("rm", "-rf", "--one-file-system", folder.hosts, folder.path).run(
        "remove \(folder.path)"
      )
    }
  }

  /// Returns the states of the hosts, in the order of the topology.
  package func status() async throws -> [LabHostStatus] {
    let now = Int(time(nil))
    return try await withThrowingTaskGroup { group in
      for (index, machine) in topology.machines.enumerated() {
        group.addTask {
          let directory = folder.directory(of: machine.name)
          var status = LabHostStatus(
            name: machine.name,
            address: machine.address,
            state: TextFile.exists(directory.madeFrom) ? .stopped : .absent,
            uptime: nil,
            cut: fabric.ports(of: machine).map(\.interface).filter {
              TextFile.exists(directory.cut($0))
            }
          )
          if MachineProcess(at: directory)?.isAlive == true {
            status.state = try await shell.answers(machine) ? .running : .starting
            let booted = TextFile.read(directory.booted)?.split(separator: "\n").first.flatMap {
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
    let machine = try machine(host)
    guard MachineProcess(at: folder.directory(of: host))?.isAlive == true else {
      throw Failure(
        .unreachable,
        host: host,
        "the host is not running",
        remedy: "start it first: kubewright lab up"
      )
    }
    return try await shell.command(command, on: machine, terminal: isatty(0) == 1)
      .runInForeground()
  }

  /// Reboots a host cleanly, and waits until it answers again.
  /// - Throws: `Failure` (`unreachable`) if it does not answer before the reboot.
  package func reboot(host: String) async throws {
    let machine = try machine(host)
    guard let before = try await shell.bootID(machine) else {
      throw Failure(
        .unreachable,
        host: host,
        "the host does not answer, so it cannot reboot cleanly",
        remedy: "cut its power and start it again: kubewright lab kill \(host); kubewright lab up"
      )
    }
    try await step("rebooting", host: host, progress) {
      // The connection may end before the answer.
      _ = try await shell.command(["systemctl", "reboot"], on: machine).outcome()
      try await wait(for: machine) {
        let boot = try await shell.bootID(machine)
        return boot != nil && boot != before
      }
    }
  }

  /// Cuts a host's power: its processes end at once, and its disk is kept.
  ///
  /// With `losesDisk`, the disk is deleted too, and `up` creates a new machine with new keys.
  package func kill(host: String, losesDisk: Bool = false) async throws {
    let machine = try machine(host)
    guard TextFile.exists(folder.path) else { return }
    try await locked {
      let directory = folder.directory(of: machine.name)
      MachineProcess(at: directory)?.kill()
      try await clearGroups(of: machine.name)
      guard losesDisk else { return }
      try await LocalCommand("rm", "-rf", "--one-file-system", directory.path).run(
        "remove \(directory.path)"
      )
    }
  }
}

/// Progress of a lab.
package enum LabEvent: Sendable {
  /// A step began, on a host or on this machine.
  case began(host: String?, String)
  /// A line about the current step; the next one replaces it.
  case detail(String)
  /// The lab runs, but not as its topology suggests.
  case warning(host: String, String)
  /// A step succeeded.
  case finished(host: String?, String, Duration)
}

package typealias LabProgress = @Sendable (LabEvent) async -> Void

/// Runs `body`, and reports its start and end to `progress`.
func step<Result>(
  _ what: String,
  host: String? = nil,
  _ progress: LabProgress,
  body: () async throws -> Result
) async throws -> Result {
  let clock = ContinuousClock()
  let start = clock.now
  await progress(.began(host: host, what))
  let result = try await body()
  await progress(.finished(host: host, what, clock.now - start))
  return result
}
