// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// Reads one repository of restic, and writes nothing to it.
package struct Restic: Sendable {
  /// A saved file; anyone with the repository's password chooses all of its text.
  package struct Snapshot: Sendable, Equatable {
    package let id: String
    package let time: Timestamp
    package let file: String
    /// The tags that have the form `KEY=VALUE`.
    package let tags: [String: String]
  }

  private let program: String
  private let url: String
  private let password: Sensitive
  private let variables: [String: Sensitive]

  /// Source: restic's manual, "Exit codes".
  private static let absent: Int32 = 10

  package init(program: String, url: String, password: Sensitive, variables: [String: Sensitive]) {
    self.program = program
    self.url = url
    self.password = password
    self.variables = variables
  }

  /// Returns the snapshots, the newest first; none if the repository does not exist.
  /// - Throws: `Failure` (`unreachable`) with restic's words.
  package func snapshots() async throws -> [Snapshot] {
    let opened: LocalCommand.Outcome = try await open()
    guard opened.exitCode != Self.absent else { return [] }
    try require(opened)
    let listed: LocalCommand.Outcome =
      try await command("snapshots", "--json").outcome(input: password.revealText())
    try require(listed)
    guard let all = Self.snapshots(in: listed.output) else {
      throw failure("\(program) has printed no list of snapshots")
    }
    return all
  }

  static func snapshots(in json: String) -> [Snapshot]? {
    guard case .array(let entries)? = JSONValue.parse(Array(json.utf8)) else { return nil }
    return entries.compactMap { entry -> Snapshot? in
      guard let id = entry["id"]?.string.flatMap(Digest.init(hex:)),
        let time = entry["time"]?.string.flatMap(Timestamp.init(rfc3339:)),
        let file = entry["paths"]?.array.first?.string
      else { return nil }
      let pairs: [(String, String)] = (entry["tags"]?.array ?? []).compactMap { tag in
        let parts: [Substring] = (tag.string ?? "").split(separator: "=", maxSplits: 1)
        return parts.count == 2 ? (String(parts[0]), String(parts[1])) : nil
      }
      return Snapshot(id: id.hex, time: time, file: file, tags: Dictionary(pairs) { $1 })
    }.sorted { ($0.time, $0.id) > ($1.time, $1.id) }
  }

  package func read(_ snapshot: Snapshot, _ take: ([UInt8]) async throws -> Void) async throws {
    let dump: LocalCommand = command("dump", "--", snapshot.id, snapshot.file)
    try require(await dump.stream(input: password.revealText(), to: take))
  }

  /// Writes the file with mode 0600.
  package func save(_ snapshot: Snapshot, to path: String) async throws {
    let file = try PendingFile(path)
    try await read(snapshot) { try file.write($0) }
    try file.finish()
  }

  /// Gives up soon, whereas restic would try for 15 minutes.
  private func open() async throws -> LocalCommand.Outcome {
    let (complaints, complain) = AsyncStream.makeStream(of: String.self)
    async let outcome: LocalCommand.Outcome? = withDeadline(.seconds(45)) {
      try await command("cat", "config").outcome(input: password.revealText()) {
        complain.yield($0)
        return false
      }
    }
    if let ended = try await outcome { return ended }
    complain.finish()
    throw failure(await complaints.first { _ in true } ?? "it does not answer")
  }

  private func command(_ words: String...) -> LocalCommand {
    var environment: [String: String?] = variables.mapValues { $0.revealText() }
    // The operator may use restic for other things.
    for name in ["RESTIC_PASSWORD_COMMAND", "RESTIC_REPOSITORY_FILE", "RESTIC_HOST"] {
      environment[name] = .some(nil)
    }
    if !variables.isEmpty, variables["AWS_SESSION_TOKEN"] == nil {
      environment["AWS_SESSION_TOKEN"] = .some(nil)
    }
    let options: [String] = ["--no-lock", "--no-cache", "--quiet", "--password-file", "/dev/stdin"]
    return LocalCommand([program, "--repo", url] + options + words, environment: environment)
  }

  private func require(_ outcome: LocalCommand.Outcome) throws {
    guard outcome.exitCode != 0 else { return }
    throw failure(outcome.error.split(separator: "\n").suffix(3).joined(separator: "\n"))
  }

  private func failure(_ why: String) -> Failure {
    Failure(
      .unreachable,
      "cannot read \(url)",
      why: why.split(separator: "\n").map { TerminalText.escape(String($0)) }.joined(
        separator: "\n"
      ),
      remedy: url.hasPrefix("sftp:")
        ? "check its name, that the server runs, and that your own `sftp` can log in"
        : "check its name, that the server runs, and AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
    )
  }
}
