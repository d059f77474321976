// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Platform
import Report
import Spec

struct ReportCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "report",
    abstract: "Write an HTML report about the cluster for its operators.",
    discussion: """
      The page shows hosts, certificates, differences from the spec, the last changes, and the \
      results of the CIS benchmark. It is one file without secrets.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Write this file (default: NAME.html).", valueName: "file")
  )
  var output: String?

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, from: .applied) { session in
      let path = output ?? "\(session.cluster.name).html"
      let report = try await ReportOperation(session).run()
      try AtomicFile.write(Array(ReportPage(report).html.utf8), to: path)
      await console.out(path)
    }
  }
}
