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
  ///
  /// Foundation's parser ignores text after the time, and rejects a space in place of the `T`.
  package init?(rfc3339 text: String) {
    var scanner = Digits(text)
    guard let year = scanner.number(4), scanner.skip("-"), let month = scanner.number(2),
      scanner.skip("-"), let day = scanner.number(2), scanner.skip("T") || scanner.skip(" "),
      let hour = scanner.number(2), scanner.skip(":"), let minute = scanner.number(2),
      scanner.skip(":"), let second = scanner.number(2)
    else { return nil }
    if scanner.skip(".") {
      while scanner.number(1) != nil {}
    }
    var offset: Int64 = 0
    if !scanner.skip("Z") {
      let negative = scanner.skip("-")
      guard negative || scanner.skip("+"), let hours = scanner.number(2) else { return nil }
      _ = scanner.skip(":")
      guard let minutes = scanner.number(2) else { return nil }
      offset = (hours * 3600 + minutes * 60) * (negative ? -1 : 1)
    }
    guard scanner.isAtEnd, let value = Self(year, month, day, hour, minute, second) else {
      return nil
    }
    self = value.advanced(bySeconds: -offset)
  }

  /// Parses the date of an HTTP header: `Wed, 21 Oct 2015 07:28:00 GMT`; nil for anything else.
  package init?(httpDate text: String) {
    let words = text.split(separator: " ")
    guard words.count == 6, words[5] == "GMT",
      let month = Self.months.firstIndex(of: String(words[2]))
    else { return nil }
    var day = Digits(String(words[1]))
    var year = Digits(String(words[3]))
    var clock = Digits(String(words[4]))
    guard let day = day.number(2), let year = year.number(4), let hour = clock.number(2),
      clock.skip(":"), let minute = clock.number(2), clock.skip(":"), let second = clock.number(2),
      clock.isAtEnd, let value = Self(year, Int64(month) + 1, day, hour, minute, second)
    else { return nil }
    self = value
  }

  private static let months = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
  ]

  private init?(
    _ year: Int64,
    _ month: Int64,
    _ day: Int64,
    _ hour: Int64,
    _ minute: Int64,
    _ second: Int64
  ) {
    guard (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second <= 60
    else { return nil }
    // Years start in March here, so that a leap day is the last day of its year.
    let shifted = month <= 2 ? year - 1 : year
    let era = shifted / 400
    let yearOfEra = shifted - era * 400
    let dayOfYear = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
    let dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear
    let days = era * 146_097 + dayOfEra - 719_468
    seconds = days * 86_400 + hour * 3600 + minute * 60 + second
  }
}

/// Reads numbers of a fixed width from text.
private struct Digits {
  private var rest: ArraySlice<UInt8>

  init(_ text: String) {
    rest = Array(text.utf8)[...]
  }

  var isAtEnd: Bool { rest.isEmpty }

  mutating func number(_ width: Int) -> Int64? {
    let digits = rest.prefix(width)
    guard digits.count == width, digits.allSatisfy({ (48...57).contains($0) }) else { return nil }
    rest = rest.dropFirst(width)
    return digits.reduce(0) { $0 * 10 + Int64($1 - 48) }
  }

  mutating func skip(_ character: Unicode.Scalar) -> Bool {
    guard let first = rest.first, UInt32(first) == character.value else { return false }
    rest = rest.dropFirst()
    return true
  }
}
