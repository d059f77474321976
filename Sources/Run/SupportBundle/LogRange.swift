// SPDX-License-Identifier: Apache-2.0

import Values

/// The part of a unit's log to read.
package enum LogRange: Sendable, Equatable {
  /// The given number of most recent entries.
  case lines(Int)
  /// The entries since a time, in a format from systemd.time(7).
  case since(String)

  /// Parses a duration such as `1h30m`, a time in UTC such as `2026-01-31 12:00`, or RFC 3339.
  package init?(since text: String) {
    if text.wholeMatch(of: /([0-9]{1,4}[smhd])+/) != nil {
      self = .since("-\(text)")
      return
    }
    // journalctl itself prints a time zone without a colon, and systemd 219 cannot parse time
    // zones.
    let exact = text.hasSuffix("+0000") ? text.dropLast(5) + "Z" : text
    let forms = ["", "Z", ":00Z", " 00:00:00Z"].compactMap { Timestamp(rfc3339: exact + $0) }
    guard let time = forms.first, time.seconds >= 0 else { return nil }
    self = .since("@\(time.seconds)")
  }

  /// The options of journalctl.
  var options: [String] {
    let format = ["--no-pager", "--quiet", "--all", "--utc", "--output=short-iso"]
    switch self {
    case .lines(let count): return format + ["--lines=\(count)"]
    case .since(let time): return format + ["--no-tail", "--since=\(time)"]
    }
  }
}
