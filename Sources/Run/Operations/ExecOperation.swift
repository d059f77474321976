// SPDX-License-Identifier: Apache-2.0

import Engine
package import Spec
import Transport
import Values

/// Runs the user's command on hosts of the spec.
package struct ExecOperation: Sendable {
  package struct Outcome: Sendable, Encodable {
    package enum Status: String, Sendable, Encodable {
      case succeeded
      case failed
      /// The connection failed, before or during the command.
      case unreachable
      /// A serial run has stopped at an earlier host.
      case skipped
    }

    package let host: String
    package let status: Status
    package var exitCode: Int32?
    package var stdout: String = ""
    package var stderr: String = ""
    /// Why the host is `unreachable`.
    package var error: String?
  }

  private static let deadline: Duration = .seconds(86_400)

  private let session: ClusterSession
  /// In the order of the spec.
  package let hosts: [String]

  /// Selects the hosts that match all given filters; an empty list matches every host.
  /// - Throws: `Failure` (`invalidInput`) for an unknown name, and if no host matches.
  package init(_ session: ClusterSession, names: [String], groups: [String], roles: [Role]) throws {
    do { try session.requireHosts(names) } catch let failure as Failure {
      throw failure.adding(remedy: "a command goes after `--`")
    }
    let known: [String] = session.cluster.hosts.compactMap(\.sources.group).distinct
    if let unknown = groups.first(where: { !known.contains($0) }) {
      throw Failure(
        .invalidInput,
        "no host of the spec is in the group \(Excerpt.quoted(unknown))",
        remedy: known.isEmpty ? "remove --group" : "choose from: \(known.joined(separator: ", "))"
      )
    }
    self.session = session
    hosts = session.cluster.hosts.filter { (host: HostSpec) -> Bool in
      guard names.isEmpty || names.contains(host.name) else { return false }
      guard groups.isEmpty || groups.contains(host.sources.group ?? "") else { return false }
      return roles.isEmpty || !host.roles.isDisjoint(with: roles)
    }.map(\.name)
    guard !hosts.isEmpty else {
      throw Failure(
        .invalidInput,
        "no host matches all of the names, groups and roles",
        remedy: "remove one of these filters"
      )
    }
  }

  /// Runs `words` as root; a single word is run as a shell command line.
  ///
  /// `onLine` receives each line of standard output, and `onEnd` each outcome, as soon as it is
  /// available.
  package func run(
    _ words: [String],
    isSerial: Bool,
    onLine: @escaping @Sendable (_ host: String, _ line: String) async -> Void,
    onEnd: @escaping @Sendable (Outcome) async -> Void
  ) async throws -> [Outcome] {
    let script: String = Shell.command(words.count == 1 ? ["sh", "-c", words[0]] : words)
    var outcomes: [String: Outcome] = [:]
    for batch in isSerial ? hosts.map({ [$0] }) : [hosts] {
      guard outcomes.values.allSatisfy({ $0.status == .succeeded }) else { break }
      let done: [String: Outcome] = try await session.fleet.all(of: batch) { member in
        let outcome: Outcome = try await Self.run(script, on: member, onLine: onLine)
        await onEnd(outcome)
        return outcome
      }
      outcomes.merge(done) { $1 }
    }
    return hosts.map { outcomes[$0] ?? Outcome(host: $0, status: .skipped) }
  }

  private static func run(
    _ script: String,
    on member: Fleet.Member,
    onLine: @escaping @Sendable (String, String) async -> Void
  ) async throws -> Outcome {
    let host: String = member.spec.name
    do {
      let result: ScriptResult =
        try await member.transport.run(script: script, deadline: deadline) {
          await onLine(host, $0)
        }
      return Outcome(
        host: host,
        status: result.exitCode == 0 ? .succeeded : .failed,
        exitCode: result.exitCode,
        stdout: result.standardOutput,
        stderr: result.standardError
      )
    } catch let failure as Failure {
      return Outcome(host: host, status: .unreachable, error: "\(failure)")
    }
  }

  /// Opens the login shell of the first host on this terminal, and returns its exit code.
  package func openShell() async throws -> Int32 {
    guard let ssh = session.fleet[hosts[0]]?.transport as? OpenSSHTransport else {
      throw Failure(.invalidInput, host: hosts[0], "is this machine, so you are on it already")
    }
    return try await ssh.openShell()
  }
}
