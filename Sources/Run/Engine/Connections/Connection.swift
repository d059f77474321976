// SPDX-License-Identifier: Apache-2.0

import Planner
import Values

extension Connection {
  var hasFailed: Bool { [.closed, .silent, .rejected].contains(self) }

  /// Returns a script that connects to all `ADDRESS:PORT` targets concurrently.
  static func script(_ targets: [String]) -> String {
    Shell.library(PackageResources.connect_sh) + "\nconnections \(Shell.command(targets))\n"
  }

  /// Returns a result for each of `targets`.
  static func results(of targets: [String], in output: String) -> [Self] {
    let lines: [Substring] = output.split(separator: "\n")
    return targets.map { target in
      let word = lines.first { $0.hasPrefix("\(target) ") }?.dropFirst(target.count + 1)
      return word.flatMap { Self(rawValue: String($0)) } ?? .closed
    }
  }
}
