// SPDX-License-Identifier: Apache-2.0

import Values

/// Why sudo did not run root's sh.
///
/// Its messages are in English, because the script sets the C locale.
enum SudoResponse: Sendable {
  case passwordNeeded
  case wrongPassword(Failure)
  case refused(Failure)
  /// sudo printed nothing: the connection broke, or root's sh did not start.
  case silent

  init(_ outcome: SessionOutcome, host: String) {
    let text = outcome.standardError
    func says(_ phrases: String...) -> Bool { phrases.contains { text.contains($0) } }
    if outcome.passwordRefused || says("incorrect password attempt") {
      self = .wrongPassword(
        Failure(
          .unreachable,
          host: host,
          "sudo does not accept the password",
          why: text.trimmed,
          remedy: "run the command again; a password is tried only once, to avoid a locked account"
        )
      )
    } else if says("not in the sudoers", "is not allowed to", "may not run sudo", "I'm sorry") {
      self = .refused(
        Failure(
          .unreachable,
          host: host,
          "the user may not become root with sudo",
          why: text.trimmed,
          remedy: "log in as root, or add a sudoers rule: NAME ALL=(root) NOPASSWD: ALL"
        )
      )
    } else if says("must have a tty") {
      self = .refused(
        Failure(
          .unreachable,
          host: host,
          "sudo requires a terminal",
          why: text.trimmed,
          remedy: "add to the host's sudoers file: Defaults:NAME !requiretty"
        )
      )
    } else if says("password is required", "authentication is required", "terminal is required") {
      self = .passwordNeeded
    } else if says("sudo: not found", "sudo: command not found", "sudo: No such file") {
      self = .refused(
        Failure(
          .unreachable,
          host: host,
          "the user is not root, and the host has no sudo",
          remedy: "log in as root, or install sudo there and let this user use it; on Debian, as "
            + "root: apt install sudo && /usr/sbin/adduser NAME sudo"
        )
      )
    } else if says("sudo: ") {
      self = .refused(
        Failure(
          .unreachable,
          host: host,
          "sudo does not let the user become root",
          why: text.trimmed,
          remedy: "make `sudo -n true` work for this user"
        )
      )
    } else {
      self = .silent
    }
  }
}
