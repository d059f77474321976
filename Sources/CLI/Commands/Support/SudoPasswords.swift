// SPDX-License-Identifier: Apache-2.0

import Platform
import Spec
import Values

/// Asks for sudo passwords, only if a host needs one.
///
/// The prompt says which hosts may receive the password: all hosts of the spec, so that the user
/// types it only once. Any other host gets a separate prompt.
actor SudoPasswords {
  private let hosts: [String]
  private let question: @Sendable (String) throws -> Sensitive?
  private var answers: [String: Sensitive] = [:]

  init(
    of hosts: [HostSpec],
    question: @escaping @Sendable (String) throws -> Sensitive? = Terminal.secret
  ) {
    self.hosts = hosts.map(\.name)
    self.question = question
  }

  nonisolated var ask: @Sendable (String) async throws -> Sensitive? {
    { host in try await self.password(for: host) }
  }

  private func password(for host: String) throws -> Sensitive? {
    if let answer = answers[host] { return answer }
    let sharing = hosts.contains(host) ? hosts : [host]
    let others = sharing.filter { $0 != host }
    let scope =
      others.isEmpty ? "" : ", and for these if they ask: \(others.joined(separator: ", "))"
    let answer = try question("sudo password for \(host)\(scope)\npassword: ")
    guard answer != nil || isatty(STDIN_FILENO) == 1 else {
      throw Failure(
        .unreachable,
        host: host,
        "sudo asks for a password, but standard input is not a terminal",
        remedy: "run the command in a terminal, or allow this user to use sudo without a password"
      )
    }
    for name in sharing { answers[name] = answer }
    return answer
  }
}
