// SPDX-License-Identifier: Apache-2.0

import Values

// Values of a spec, as people write them on the command line.

extension SSHSpec {
  /// Parses `[USER@]HOST[:PORT]`; returns nil for anything else.
  ///
  /// The host is a name, an ssh_config alias or an address. An IPv6 address that is followed by a
  /// port must be in brackets.
  package init?(argument: String) {
    let at = argument.lastIndex(of: "@")
    let user = at.map { String(argument[..<$0]) }
    let place = at.map { String(argument[$0...].dropFirst()) } ?? argument
    guard user.map(SSHSyntax.isUser) ?? true else { return nil }
    if let address = IPAddress(place) {
      self.init(address: address.description, user: user)
      return
    }
    guard let parts = HostAndPort(place), SSHSyntax.isHost(parts.host) else { return nil }
    let port = parts.port.flatMap { Ports.number($0) }
    guard port != nil || parts.port == nil else { return nil }
    self.init(address: parts.host, port: port, user: user)
  }

  /// Whether `text` is a valid list of jump hosts.
  package static func isJump(_ text: String) -> Bool {
    text.split(separator: ",", omittingEmptySubsequences: false)
      .allSatisfy { SSHSyntax.isJump(String($0)) }
  }
}

extension ClusterSpec {
  /// Whether `text` is valid both as a cluster name and as a host name.
  package static func isName(_ text: String) -> Bool { NameSyntax.isLabel(text) }
}
