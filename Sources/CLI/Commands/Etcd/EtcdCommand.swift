// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Planner
import Spec

struct EtcdCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "etcd",
    abstract: "Show the etcd members and their snapshots, and free space.",
    subcommands: [
      MembersCommand.self, SnapshotsCommand.self, SnapshotCommand.self, DefragmentCommand.self,
    ]
  )
}

private struct MembersCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "members",
    abstract: "List the members, the leader among them, and the size of their databases."
  )

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false, from: .applied) { session in
      let members = try await EtcdOperation(session).members()
      await console.out(
        try listing(members, output, "HOST STATE VERSION DATABASE") {
          [$0.host, $0.state, $0.version, mebibytes($0.databaseSize)]
        }
      )
    }
  }
}

private struct SnapshotsCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshots",
    abstract: "List the snapshots on the hosts."
  )

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false, from: .applied) { session in
      try await EtcdOperation(session).snapshots { snapshots in
        await console.out(
          try listing(snapshots, output, "HOST SIZE SNAPSHOT") {
            [$0.host, mebibytes($0.size), $0.path]
          }
        )
      }
    }
  }
}

private struct SnapshotCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract: "Take a snapshot on every member's host now.",
    discussion: "Members also take snapshots automatically: see spec.etcd.snapshots."
  )

  @OptionGroup var arguments: SpecArguments

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false, from: .applied) { session in
      try await EtcdOperation(session).save()
      await console.say("every member has a new snapshot; see `kubewright etcd snapshots`")
    }
  }
}

private struct DefragmentCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "defragment",
    abstract: "Shrink the members' databases, one at a time and the leader's last.",
    discussion: """
      A member does not answer while it is defragmented. If the database is full, the command also \
      compacts its history and disarms the alarm.
      """
  )

  static let runName: String? = "etcd defragment"

  @OptionGroup var arguments: SpecArguments

  @Flag(name: .shortAndLong, help: "Run the steps without asking.")
  var yes = false

  @Flag(help: "Only show the steps.")
  var dryRun: Bool = false

  @OptionGroup var lock: LockOption

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, locking: lock, needsRelease: false, from: .applied) {
      session in
      try await EtcdOperation(session).defragment(timeout: arguments.spec.healthLimit) { steps in
        for (index, step) in steps.enumerated() {
          await console.out(message: "\(index + 1). \(step.hosts.joined()): \(step.summary)")
        }
        if !dryRun { try await console.require("Run these steps?", yes) }
        return !dryRun
      }
      guard !dryRun else { return }
      await console.say("every member is defragmented; `kubewright etcd members` shows the sizes")
    }
  }
}

private func mebibytes(_ bytes: Int) -> String { "\((bytes + 524_288) >> 20) MiB" }
