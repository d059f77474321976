// SPDX-License-Identifier: Apache-2.0

/// The parts of `HOST` or `HOST:PORT`; an IPv6 address is in brackets.
package struct HostAndPort: Sendable, Equatable {
  /// A name or an address, without brackets; not checked.
  package let host: String
  /// The text after the colon; nil without one.
  package let port: String?

  package init?(_ text: String) {
    guard text.hasPrefix("[") else {
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      guard parts.count <= 2 else { return nil }
      host = parts.first ?? ""
      port = parts.dropFirst().first
      return
    }
    let parts = text.dropFirst().split(separator: "]", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(String(parts[0])), address.family == .ipv6,
      parts[1].isEmpty || parts[1].hasPrefix(":")
    else { return nil }
    host = address.description
    port = parts[1].isEmpty ? nil : String(parts[1].dropFirst())
  }
}
