// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The layout of a lab's directory.
struct LabDirectory: Sendable, Equatable {
  /// The absolute path.
  let path: String

  /// - Parameter directory: absolute, or relative to the working directory. Symbolic links are
  ///   resolved, so that a lab always has the same path.
  init(_ directory: String) {
    let absolute =
      directory.hasPrefix("/")
      ? directory : FileManager.default.currentDirectoryPath + "/" + directory
    path = Self.resolved(absolute)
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
  var machines: [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: hosts)) ?? []).sorted()
  }

  /// Resolves links in the part of `path` that exists, and removes `.` and `..`.
  private static func resolved(_ path: String) -> String {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." { parts = Array(parts.dropLast()) } else { parts.append(part) }
    }
    var rest: [Substring] = []
    while true {
      if let real = realpath("/" + parts.joined(separator: "/"), nil) {
        defer { free(real) }
        let base = String(cString: real)
        return ([base == "/" ? "" : base] + rest.map(String.init)).joined(separator: "/")
      }
      guard let last = parts.popLast() else { return path }
      rest.insert(last, at: 0)
    }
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
