// SPDX-License-Identifier: Apache-2.0

import Essentials

/// A time in whole seconds, in the three formats that AWS uses.
package struct Timestamp: Sendable, Hashable, Comparable, CustomStringConvertible {
  /// Seconds since 1970-01-01T00:00:00Z.
  package let seconds: Int64

  package init(seconds: Int64) {
    self.seconds = seconds
  }

  /// The current time.
  package static func now() -> Self {
    Time.source.date ?? Self(seconds: Int64(Date().timeIntervalSince1970))
  }

  package func advanced(bySeconds count: Int64) -> Self { Self(seconds: seconds + count) }

  package static func < (left: Self, right: Self) -> Bool { left.seconds < right.seconds }

  /// RFC 3339 in UTC: 2015-08-30T12:36:00Z.
  package var description: String { Date(timeIntervalSince1970: Double(seconds)).ISO8601Format() }

  /// The basic format of ISO 8601, for signatures: 20150830T123600Z.
  package var basic: String {
    description.filter { $0 != "-" && $0 != ":" }
  }

  /// Parses RFC 3339 and drops a fraction of a second; returns nil for anything else.
  package init?(rfc3339 text: String) {
    let clock = String(text.prefix(19).map { $0 == " " ? "T" : $0 })
    var zone: Substring = text.dropFirst(19)
    if zone.first == "." { zone = zone.dropFirst().drop { $0.asciiValue?.isDigit == true } }
    // Foundation ignores text after the time, and takes 31 February for a day in March.
    guard let utc = try? Date(clock + "Z", strategy: .iso8601), utc.ISO8601Format() == clock + "Z",
      zone == "Z" || zone.wholeMatch(of: /[+-][0-9]{2}:?[0-9]{2}/) != nil,
      let date = zone == "Z" ? utc : try? Date(clock + zone, strategy: .iso8601)
    else { return nil }
    seconds = Int64(date.timeIntervalSince1970)
  }

  /// Parses the date of an HTTP header: `Wed, 21 Oct 2015 07:28:00 GMT`; nil for anything else.
  package init?(httpDate text: String) {
    let words = text.split(separator: " ")
    guard words.count == 6, words[5] == "GMT", let index = Self.months.firstIndex(of: words[2])
    else { return nil }
    self.init(rfc3339: "\(words[3])-\(index < 9 ? "0" : "")\(index + 1)-\(words[1])T\(words[4])Z")
  }

  private static let months: [Substring] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
  ]
}
