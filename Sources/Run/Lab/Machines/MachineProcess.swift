// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The outermost process of a machine; if it ends, all processes of the machine end, because it is
/// the parent of their PID namespace.
///
/// It is identified by its ID, its start time and the kernel's boot ID, because process IDs are
/// reused.
struct MachineProcess: Sendable, Equatable {
  var id: Int32
  /// In clock ticks since the kernel started, field 22 of /proc/PID/stat.
  var startTime: UInt64
  var bootID: String

  /// Parses `PID STARTTIME BOOT_ID`.
  init?(_ text: String) {
    let words = text.split(whereSeparator: \.isWhitespace)
    guard words.count == 3, let id = Int32(words[0]), id > 1, let start = UInt64(words[1]) else {
      return nil
    }
    self.id = id
    startTime = start
    bootID = String(words[2])
  }

  var isAlive: Bool {
    guard let boot = Files.text("/proc/sys/kernel/random/boot_id"),
      boot.split(whereSeparator: \.isWhitespace).first.map(String.init) == bootID,
      let stat = Files.text("/proc/\(id)/stat").flatMap(Self.stateAndStart)
    else { return false }
    return stat.start == startTime && stat.state != "Z" && stat.state != "X"
  }

  /// Kills all processes of the machine immediately.
  func kill() {
    guard isAlive else { return }
    _ = Platform.kill(id, SIGKILL)
  }

  /// Returns the state's letter and the start time from /proc/PID/stat, whose second field may
  /// contain spaces and parentheses.
  static func stateAndStart(_ stat: String) -> (state: Substring, start: UInt64)? {
    guard let end = stat.lastIndex(of: ")") else { return nil }
    let fields = stat[stat.index(after: end)...].split(separator: " ")
    guard fields.count > 19, let start = UInt64(fields[19]) else { return nil }
    return (fields[0], start)
  }
}

extension MachineProcess {
  /// Reads the process that the machine's start script has recorded.
  init?(at directory: MachineDirectory) {
    guard let process = Files.text(directory.process).flatMap({ MachineProcess($0) }) else {
      return nil
    }
    self = process
  }
}
