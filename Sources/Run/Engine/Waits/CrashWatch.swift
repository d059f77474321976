// SPDX-License-Identifier: Apache-2.0

import Spec
import Transport
import Values

/// Finds units in a crash loop, which systemd restarts forever and waiting does not fix.
///
/// It tells crashes apart by process ID, because systemd before version 235 does not count
/// restarts.
actor CrashWatch {
  /// How many crashes for the same reason count as a crash loop.
  ///
  /// At one check every few seconds, reaching this count takes longer than another host needs to
  /// start. A unit that only waits for that host is therefore not reported.
  static let limit = 5

  /// A unit that systemd is about to restart.
  struct Crash: Equatable {
    var unit: String
    var process: String
    /// systemd's result and exit status: `exit-code 1`.
    var reason: String
  }

  private struct Location: Hashable {
    var host: String
    var unit: String
  }

  private let fleet: Fleet
  private let units: [String: [String]]
  private var crashes: [Location: (last: Crash, count: Int)] = [:]

  /// `units` has the names of the units to watch, by host name.
  init(fleet: Fleet, units: [String: [String]]) {
    self.fleet = fleet
    self.units = units.filter { !$0.value.isEmpty }
  }

  /// Checks all hosts once, and skips those that do not answer.
  /// - Returns: the units in a crash loop, or nil.
  /// - Throws: only cancellation.
  func check() async throws -> String? {
    let answers = try await fleet.each(of: Array(units.keys)) { [units] member in
      try await member.output(
        of: Self.script(for: units[member.spec.name] ?? []),
        within: .seconds(10)
      )
    }
    var found: [String] = []
    for (host, answer) in answers.sorted(by: { $0.key < $1.key }) {
      guard case .success(let output) = answer else { continue }
      found += Self.crashes(in: output).compactMap { count($0, on: host) }
    }
    return found.isEmpty ? nil : found.joined(separator: "; ")
  }

  /// Counts a crash, and returns a message if it is a crash loop.
  private func count(_ crash: Crash, on host: String) -> String? {
    let place = Location(host: host, unit: crash.unit)
    let before = crashes[place]
    let isSame = before?.last.reason == crash.reason
    let isNew = before?.last.process != crash.process
    let count = (isSame ? before?.count ?? 0 : 0) + (isNew || !isSame ? 1 : 0)
    crashes[place] = (crash, count)
    guard count >= Self.limit else { return nil }
    return "\(crash.unit) on \(host) is in a crash loop: \(crash.reason)"
  }

  private static func script(for units: [String]) -> String {
    "systemctl show -p Id -p SubState -p Result -p ExecMainPID -p ExecMainStatus "
      + "\(Shell.command(units)) 2>/dev/null\n"
  }

  /// Parses the script's output, which has a block for each unit.
  private static func crashes(in output: String) -> [Crash] {
    output.split(separator: "\n\n").compactMap { block in
      var fields: [Substring: Substring] = [:]
      for line in block.split(separator: "\n") {
        guard let sign = line.firstIndex(of: "=") else { continue }
        fields[line[..<sign]] = line[line.index(after: sign)...]
      }
      guard let unit = fields["Id"], fields["SubState"] == "auto-restart",
        let process = fields["ExecMainPID"]
      else { return nil }
      let reason = "\(fields["Result"] ?? "unknown") \(fields["ExecMainStatus"] ?? "")"
      return Crash(
        unit: String(unit),
        process: String(process),
        reason: TerminalText.escape(reason)
      )
    }
  }
}
