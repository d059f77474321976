// SPDX-License-Identifier: Apache-2.0

import Values

/// Explains failures at jump hosts, to which the target host's SSH settings in the spec do not
/// apply.
extension SSHDiagnosis {
  /// The jump host's failure; nil without a jump host, or if the host itself rejected the login.
  ///
  /// The ssh configuration can name jump hosts too, so the log tells whether there are any.
  var jumpFailure: Failure? {
    guard !details("ProxyCommand from ProxyJump").isEmpty else { return nil }
    return forwardingFailure ?? jumpNetworkFailure ?? jumpLoginFailure
  }

  private static let correctJump = "correct ssh.jump (or ProxyJump in the ssh configuration)"

  private func unreachable(_ what: String, why: String? = nil, _ remedy: String) -> Failure {
    Failure(.unreachable, host: host, what, why: why ?? messages, remedy: remedy)
  }

  /// Returns the text between `prefix` and the next colon and space.
  private func subject(after prefix: String) -> String? {
    details(prefix).last?.split(separator: ": ").first.map(String.init)
  }

  /// The failure of a jump host that accepted the login but cannot connect to the next hop.
  private var forwardingFailure: Failure? {
    guard says("open failed: ") else { return nil }
    if says("administratively prohibited") {
      return unreachable(
        "the jump host does not forward connections to \(destination)",
        "allow that in the jump host's sshd_config (AllowTcpForwarding, PermitOpen) and in the "
          + "options of your key there"
      )
    }
    // With several jump hosts, the next host may be another of them.
    let hasMore: Bool =
      details("ProxyCommand from ProxyJump").count > details("Authenticated to ").count
    return unreachable(
      "the jump host cannot connect to \(hasMore ? "the next jump host" : destination)",
      hasMore
        ? Self.correctJump
        : "check that the host is up, and that ssh.address and ssh.port are valid on the jump host"
    )
  }

  /// A DNS or connection failure, which must concern the first jump host because this machine
  /// contacts no other hop directly.
  private var jumpNetworkFailure: Failure? {
    if let name = subject(after: "ssh: Could not resolve hostname ") {
      return unreachable(
        "cannot resolve the name of the jump host \(name)",
        "\(Self.correctJump), or add the name to DNS or /etc/hosts"
      )
    }
    let advice = "check that the jump host is up and that no firewall blocks its port"
    if let target = subject(after: "ssh: connect to host ") {
      return unreachable(
        "cannot connect to the jump host \(target)",
        "\(advice), or \(Self.correctJump)"
      )
    }
    // The target's ssh process may time out before the jump host's ssh process logs an error. If no
    // login has succeeded by then, the jump host did not answer.
    guard says("timed out"), details("Authenticated to ").isEmpty else { return nil }
    return unreachable("the jump host does not answer", advice + Self.ifSlow(beyond: limits.login))
  }

  /// A rejected login at a jump host, which the target's ssh process sees as a missing SSH banner.
  private var jumpLoginFailure: Failure? {
    guard says("_exchange_identification: ", "Connection closed by UNKNOWN") else { return nil }
    // Each hop has its own ssh process that logs its login, so fewer logins than jump hosts means
    // that a jump host failed.
    guard details("Authenticated to ").count < details("ProxyCommand from ProxyJump").count else {
      return nil
    }
    let entry = "in an entry for the jump host in the ssh configuration (~/.ssh/config)"
    if says("no matching") {
      return unreachable(
        "the jump host and this ssh have no algorithm in common",
        "allow an older algorithm \(entry): HostKeyAlgorithms +…, KexAlgorithms +…"
      )
    }
    guard says("Permission denied (", "Too many authentication failures") else { return nil }
    let denial: String? = lines.last { $0.contains(": Permission denied (") }
    let who: String = denial?.split(separator: ": ").first.map(String.init) ?? "the user"
    return unreachable(
      "the jump host does not let \(who) log in",
      why: tried,
      "add its key to the agent (ssh-add), or set IdentityFile \(entry); write its user as "
        + "USER@HOST in ssh.jump"
    )
  }
}
