// SPDX-License-Identifier: Apache-2.0

/// The result of a host's attempt to open a TCP connection.
package enum Connection: String, Sendable {
  case open
  /// The connection was refused, usually because nothing listens.
  case closed
  /// The connection timed out, so something drops the packets.
  case silent
  /// A firewall or a router has reported the target as unreachable.
  case rejected
  /// The host, or a router, has no route to the address.
  case unrouted
  /// The host has no tool to test the connection.
  case unknown
}
