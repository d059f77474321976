// SPDX-License-Identifier: Apache-2.0

import Engine
package import Operations
import Spec
import Transport
import Values

/// The log of a systemd unit on a host.
package struct HostLog: Sendable {
  private let member: Fleet.Member
  private let unit: String
  /// The cluster's services on the host.
  private let services: [HostService]

  /// The exit code of logs.sh for a unit that has neither a file nor a log.
  private static let unknownUnit: Int32 = 64

  /// `name` is a unit, or the binary name of one of the cluster's services.
  /// - Throws: `Failure` (`invalidInput`) if the spec has no such host.
  package init(of name: String, on host: String, _ session: ClusterSession) throws {
    try session.requireHosts([host])
    guard let member = session.fleet[host] else {
      throw Failure(.internalError, host: host, "the host has no connection")
    }
    self.member = member
    services = session.cluster.services(on: member.spec)
    unit = services.first { $0.binary == name }?.unit ?? name
  }

  /// Passes each line to `show`; with `follows`, also new ones until the task is cancelled.
  /// - Throws: `Failure`, and the errors of `show`.
  package func read(
    _ range: LogRange,
    follows: Bool,
    show: (String) async throws -> Void
  ) async throws {
    let (lines, sink) = AsyncStream.makeStream(of: String.self)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        defer { sink.finish() }
        try await run(range.options + (follows ? ["--follow"] : []), follows) { sink.yield($0) }
      }
      for await line in lines { try await show(line) }
      try await group.waitForAll()
    }
  }

  static func script(for unit: String, options: [String]) -> String {
    [
      Shell.library(PackageResources.old_journal_sh), Shell.library(PackageResources.logs_sh),
      Shell.command(["unit_log", unit] + options),
    ].joined(separator: "\n")
  }

  private func run(_ options: [String], _ follows: Bool, _ onLine: @Sendable (String) -> Void)
    async throws
  {
    let result: ScriptResult
    do {
      result = try await member.transport.run(
        script: Self.script(for: unit, options: options),
        deadline: .seconds(follows ? 365 * 86_400 : 300),
        onLine: onLine
      )
    } catch var failure as Failure where failure.kind == .step {
      // The output has reached the limit for scripts.
      failure.remedy = "ask for a shorter part of the log, with --lines or --since"
      throw failure
    }
    guard result.exitCode != Self.unknownUnit else {
      throw Failure(
        .invalidInput,
        host: member.spec.name,
        "there is no unit '\(unit)', and no log for it",
        remedy: "the cluster's services there are "
          + services.map(\.binary).joined(separator: ", ")
      )
    }
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: member.spec.name,
        "cannot read the log of \(unit)",
        why: result.standardError,
        remedy: "check that systemd-journald runs on the host"
      )
    }
  }
}
