// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Essentials
import Operations
import SupportBundle
import Values

struct SupportBundleCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "support-bundle",
    abstract: "Collect logs, unit states, facts, plan and checks into one file without secrets.",
    discussion: """
      It takes the last 2000 entries of each service's log on every host. If hosts or the API do \
      not answer, it says so and collects the rest. The file has names and addresses of hosts and \
      pods: look into it before you pass it on.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Write this file (default: NAME-support-TIME.tar.gz).", valueName: "file")
  )
  var output: String?

  @OptionGroup var logs: LogOptions

  @Flag(help: "Leave out the checks, which start test pods.")
  var noVerify = false

  func run(_ console: Console) async throws {
    let directory = URL(filePath: output ?? "file").deletingLastPathComponent().path
    guard FileManager.default.isWritableFile(atPath: directory) else {
      throw Failure(
        .state,
        "cannot write to \(directory)",
        remedy: "name another file with -o FILE"
      )
    }
    var hasSession = false
    do {
      try await arguments.spec.session(console, addresses: .available, from: .validFile) {
        session in
        hasSession = true
        try await write(session, console)
      }
    } catch is Failure where !hasSession {
      // If EKS cannot report its Kubernetes version, retry without it; the bundle then lacks only
      // the plan.
      try await arguments.spec.session(
        console,
        needsRelease: false,
        addresses: .available,
        from: .validFile
      ) {
        try await write($0, console)
      }
    }
  }

  private func write(_ session: ClusterSession, _ console: Console) async throws {
    let bundle = try SupportBundle(session)
    let path = output ?? bundle.fileName
    let gaps = try await bundle.write(
      to: path,
      binary: KubewrightCommand.configuration.version,
      logs: logs.range(or: 2000),
      verifies: !noVerify
    )
    for gap in gaps { await console.say("missing: \(gap.prefix { !$0.isNewline })") }
    await console.finish()
    await console.out(path)
  }
}
