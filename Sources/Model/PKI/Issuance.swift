// SPDX-License-Identifier: Apache-2.0

package import Essentials

/// The clock and the random numbers for new certificates, which tests can replace.
package struct Issuance: Sendable {
  package var now: @Sendable () -> Date
  /// Returns random bytes for serial numbers; keys always use the system's generator.
  package var random: @Sendable (Int) -> [UInt8]

  package static let system = Issuance(
    now: { Date() },
    random: { count in
      var generator = SystemRandomNumberGenerator()
      return (0..<count).map { _ in UInt8.random(in: 0...255, using: &generator) }
    }
  )

  /// Returns 16 octets, a positive number.
  ///
  /// RFC 5280 4.1.2.2 allows 20 octets, and the CA/Browser Forum requires 64 random bits.
  func serial() -> [UInt8] {
    var bytes = random(16)
    if let first = bytes.first { bytes[0] = first & 0x7F | 0x40 }
    return bytes
  }

  /// Seconds by which certificates are backdated, because the hosts' clocks differ.
  static let backdating: TimeInterval = 300
  /// The latest time that a certificate can contain (RFC 5280 4.1.2.5).
  static let endOfTime = Date(timeIntervalSince1970: 253_402_300_799)
}
