// SPDX-License-Identifier: Apache-2.0

/// A host's default route for IPv6.
package enum IPv6Route: Sendable, Equatable, Codable {
  case lasting
  /// A router advertises the route, and the kernel drops it once the host forwards packets.
  case advertised(on: String)
}
