// SPDX-License-Identifier: Apache-2.0

/// The address of a host's sshd, and the login.
///
/// For values that are nil, the operator's ssh configuration applies.
package struct SSHDestination: Sendable, Equatable {
  /// A name, an address, or a `Host` of the ssh configuration.
  package var address: String
  package var port: Int?
  package var user: String?
  /// A private key file; if nil, the agent and the ssh configuration decide.
  package var identityFile: String?
  /// The text of a `HostKeyRule`; if nil, known_hosts decides.
  package var hostKey: String?
  /// `user@host:port`, as for `ssh -J`.
  package var jump: String?
  /// An ssh configuration file instead of ~/.ssh/config and /etc/ssh/ssh_config.
  package var configFile: String?
  /// The words of a command that connects to sshd, instead of a TCP connection.
  var proxyCommand: [String]?

  package init(
    address: String,
    port: Int? = nil,
    user: String? = nil,
    identityFile: String? = nil,
    hostKey: String? = nil,
    jump: String? = nil,
    configFile: String? = nil
  ) {
    self.address = address
    self.port = port
    self.user = user
    self.identityFile = identityFile
    self.hostKey = hostKey
    self.jump = jump
    self.configFile = configFile
  }
}
