// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// When a service of a host started, by the host's clock.
package struct ServiceStart: Sendable, Equatable {
  /// The earliest possible start time, in the format of a node's reports: `2026-01-31T12:00:00Z`.
  package var earliest: String
  /// The latest possible start time, in the format of a lease: `2026-01-31T12:00:00.250000Z`.
  package var latest: String
  package var age: Duration

  package init(earliest: String, latest: String, age: Duration) {
    self.earliest = earliest
    self.latest = latest
    self.age = age
  }

  /// Whether a node status with this timestamp could be from either the old or the new process.
  func mayFollow(report time: String) -> Bool {
    time >= earliest && time.prefix(Self.wholeSeconds) <= latest.prefix(Self.wholeSeconds)
  }

  /// Whether an earlier process of the service took a lease, and has not renewed it since this start.
  ///
  /// The second test protects a running process from a clock that was set forward.
  func outlives(leaseAcquired acquired: String, renewed: String) -> Bool {
    acquired.prefix(Self.wholeSeconds) < earliest.prefix(Self.wholeSeconds) && renewed < latest
  }

  /// The length of a timestamp without fractional seconds and time zone.
  private static let wholeSeconds = "2026-01-31T12:00:00".count
}

extension ServiceStart {
  /// Returns a script that prints four numbers: the microseconds from boot to the service's start,
  /// the boot time, the uptime in seconds, and the current time.
  static func script(for service: String) -> String {
    """
    start=$(systemctl show -p ExecMainStartTimestampMonotonic \(Shell.quote("\(service).service")))
    boot=$(sed -n 's/^btime //p' /proc/stat)
    read -r uptime _ </proc/uptime
    echo "${start#*=} $boot $uptime $(date +%s.%N)"

    """
  }

  /// Parses the output of the script; nil if the service has not started.
  init?(answer: String) {
    let words = answer.split(whereSeparator: \.isWhitespace)
    func seconds(_ index: Int, per unit: Double = 1) -> Double? {
      Double(words[index]).map { $0 / unit }.flatMap { (0..<1e11).contains($0) ? $0 : nil }
    }
    guard words.count == 4, let start = seconds(0, per: 1e6), start > 0, let boot = seconds(1),
      let uptime = seconds(2)
    else { return nil }
    // The kernel rounds the boot time down too, so this is up to 2 s early.
    let earliest = boot + start.rounded(.down)
    // Not every `date` supports nanoseconds, and a container may have its own uptime.
    let now = words[3].hasSuffix(".") ? nil : seconds(3)
    let exact = now.map { $0 - uptime + start } ?? .infinity
    let latest = (earliest...earliest + 2).contains(exact) ? exact : earliest + 2
    func text(_ time: Double) -> String {
      Date(timeIntervalSince1970: time.rounded(.down)).ISO8601Format()
    }
    let microseconds = String(1_000_000 + Int((latest - latest.rounded(.down)) * 1e6)).dropFirst()
    self.init(
      earliest: text(earliest),
      latest: "\(text(latest).dropLast()).\(microseconds)Z",
      age: .seconds(Int(uptime - start))
    )
  }
}
