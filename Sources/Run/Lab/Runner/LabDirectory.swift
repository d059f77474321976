// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The layout of a lab's directory.
struct LabDirectory: Sendable, Equatable {
  /// The absolute path.
  let path: String

  /// - Parameter directory: absolute, or relative to the working directory. Symbolic links are
  ///   resolved, so that a lab always has the same path.
  init(_ directory: String) {
    path = Self.resolved(directory.absolutePath.normalizedPath)
  }

  var lock: String { path + "/lock" }
  var key: String { path + "/key" }
  var publicKey: String { path + "/key.pub" }
  var knownHosts: String { path + "/known_hosts" }
  var hosts: String { path + "/hosts" }
  func directory(of machine: String) -> MachineDirectory {
    MachineDirectory(path: "\(hosts)/\(machine)")
  }

  /// The machines that have files here, even if they are no longer in the topology.
  var machines: [String] { Files.names(in: hosts) }

  /// Resolves links in the part of `path` that exists.
  private static func resolved(_ path: String) -> String {
    if let real = RealPath.of(path) { return real }
    guard let name = path.split(separator: "/").last else { return path }
    return "\(resolved(path.parentDirectory))/\(name)".normalizedPath
  }
}

/// The layout of a machine's directory: its disk, its scripts and the record of its process.
struct MachineDirectory: Sendable, Equatable {
  /// The absolute path.
  let path: String

  /// A link to the shared root file system, the lower layer of the machine's overlay.
  var lower: String { path + "/lower" }
  /// The files that only this machine has: keys, names, accounts, routing.
  var seed: String { path + "/seed" }
  /// The machine's changes to its root file system; a switch loses them at every boot.
  var upper: String { path + "/upper" }
  var work: String { path + "/work" }
  var root: String { path + "/root" }
  /// The /mnt/flash of a switch, which keeps its files over reboots.
  var flash: String { path + "/flash" }
  /// A file that exists while the cable of `interface` is cut.
  func cut(_ interface: String) -> String { "\(path)/cut-\(interface)" }
  /// The key of the root file system that the disk was made from; written when the disk is
  /// complete.
  var madeFrom: String { path + "/made-from" }
  var startScript: String { path + "/start" }
  var machineScript: String { path + "/machine" }
  /// `PID STARTTIME BOOT_ID`, see `MachineProcess`.
  var process: String { path + "/process" }
  /// The time that the machine's init last started, in seconds since 1970.
  var booted: String { path + "/booted" }
  /// The machine's control groups, one on each line.
  var controlGroups: String { path + "/control-groups" }
  /// The output of its console and supervisor.
  var log: String { path + "/log" }
  var hostKey: String { seed + "/etc/ssh/ssh_host_ed25519_key" }
}
