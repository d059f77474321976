// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import SupportBundle

struct LogsCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "logs",
    abstract: "Show the log of a service on a host, such as kubelet or etcd.",
    discussion: """
      It shows the last 100 entries of systemd's journal, with their times in UTC. Secrets in them \
      are not removed: to share logs, use support-bundle.
      """
  )

  @OptionGroup var spec: SpecOptions

  @Argument(help: "The name of a host in the spec.", completion: Completions.hosts)
  var host: String

  @Argument(
    help: "A service of the cluster, or any other systemd unit.",
    completion: Completions.services
  )
  var unit: String

  @OptionGroup var logs: LogOptions

  @Flag(help: "Show new entries too, until you press Ctrl-C.")
  var follow = false

  func validate() throws {
    guard unit.wholeMatch(of: /\w[\w:.@\\-]*/) != nil else {
      throw ValidationError("'\(unit)' is not the name of a unit, such as kubelet or etcd")
    }
  }

  func run(_ console: Console) async throws {
    do {
      try await spec.session(console, needsRelease: false, addresses: .unneeded, from: .applied) {
        session in
        try await HostLog(of: unit, on: host, session).read(logs.range(or: 100), follows: follow) {
          await console.out($0)
          try await console.requireOutput()
        }
      }
    } catch is CancellationError where follow {
      // Ctrl-C is the normal way to stop following logs, and there is no run to resume.
      throw ExitCode(130)
    }
  }
}

/// The options that select which log entries to show.
struct LogOptions: ParsableArguments {
  @Option(
    name: [.customShort("n"), .long],
    help: ArgumentHelp("Include this many entries from the end of a log.", valueName: "count")
  )
  var lines: Int?

  @Option(
    help: ArgumentHelp(
      "Include all entries since this time: 10m, 2h, 1d, or '2026-01-31 12:00' in UTC.",
      valueName: "time"
    )
  )
  var since: String?

  func validate() throws {
    guard lines == nil || since == nil else {
      throw ValidationError("--lines cannot be combined with --since")
    }
    guard (0...10_000_000).contains(lines ?? 0) else {
      throw ValidationError("--lines must be from 0 to 10000000")
    }
    if let since, LogRange(since: since) == nil {
      throw ValidationError("'\(since)' is not a time, such as 10m, 2h, 1d or '2026-01-31 12:00'")
    }
  }

  func range(or count: Int) -> LogRange {
    since.flatMap(LogRange.init(since:)) ?? .lines(lines ?? count)
  }
}
