// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Runs commands on the lab's hosts over OpenSSH, with the lab's keys and without the user's
/// settings.
struct LabShell: Sendable, Equatable {
  let directory: LabDirectory

  /// Returns the ssh command that runs `command` as root on `machine`, with every word unchanged.
  ///
  /// `timeout` is how many seconds sshd may take to answer, which can be several on a busy machine.
  func command(
    _ command: [String],
    on machine: Machine,
    terminal: Bool = false,
    timeout: Int? = nil
  ) -> LocalCommand {
    let words = machine.user == "root" ? command : ["sudo", "-n", "--"] + command
    let timeout = timeout ?? max(30, machine.kind.pace.greeting)
    let options = [
      "BatchMode=yes", "ConnectTimeout=\(timeout)", "StrictHostKeyChecking=yes",
      // A host that reboots or loses its power does not close its connections.
      "ServerAliveInterval=20", "IdentitiesOnly=yes",
      "LogLevel=ERROR", "GlobalKnownHostsFile=none",
      "UserKnownHostsFile=\(Self.path(directory.knownHosts))",
      "IdentityFile=\(Self.path(directory.key))",
    ]
    return LocalCommand(
      ["ssh", "-F", "none", terminal ? "-t" : "-T"] + options.flatMap { ["-o", $0] }
        + ["\(machine.user)@\(machine.address)", Shell.command(words)]
    )
  }

  /// Whether sshd has the right host key and accepts the login.
  func answers(_ machine: Machine) async throws -> Bool {
    try await command(["true"], on: machine, timeout: machine.kind.pace.greeting).outcome()
      .exitCode == 0
  }

  /// Returns the ID of the host's current boot; nil if it does not answer.
  func bootID(_ machine: Machine) async throws -> String? {
    let question = ["cat", "/proc/sys/kernel/random/boot_id"]
    let outcome = try await command(question, on: machine, timeout: machine.kind.pace.greeting)
      .outcome()
    return outcome.exitCode == 0 ? outcome.output : nil
  }

  /// Quotes a path for ssh_config, and escapes percent signs, which start tokens there.
  private static func path(_ path: String) -> String {
    let escaped = path.split(separator: "%", omittingEmptySubsequences: false).joined(
      separator: "%%"
    )
    return "\"\(escaped)\""
  }
}

extension LocalCommand {
  /// Runs the command and returns its standard output.
  /// - Throws: `Failure` (`step`) with its last lines of output if its exit code is not 0.
  @discardableResult
  func run(_ what: String, host: String? = nil, input: String = "") async throws -> String {
    let outcome = try await outcome(input: input)
    guard outcome.exitCode == 0 else {
      let output = (outcome.error + "\n" + outcome.output).split(separator: "\n").suffix(12)
        .joined(separator: "\n")
      throw Failure(
        .step,
        host: host,
        "cannot \(what)",
        why: output.isEmpty ? "\(words[0]) exited with code \(outcome.exitCode)" : output
      )
    }
    return outcome.output
  }
}
