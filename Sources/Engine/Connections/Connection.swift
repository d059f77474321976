// SPDX-License-Identifier: Apache-2.0

import Values

/// The result of a host's attempt to open a TCP connection.
package enum Connection: String, Sendable {
  case open
  /// It failed at once, usually because nothing listens.
  case closed
  /// It timed out, so something drops the packets.
  case silent
  /// The host lacks a program or a route to try it.
  case unknown

  var hasFailed: Bool { self == .closed || self == .silent }

  /// Returns the script that tries all `ADDRESS:PORT` at the same time.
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
