// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations

struct VersionsCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "versions",
    abstract: "Show each component's release, the newer ones, and the line of the spec to change.",
    discussion: """
      It asks the hosts, the API and the projects' sites. For a site that does not answer, it shows \
      the releases that this Kubewright knows.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(help: "Ask no site.")
  var offline = false

  @Option(name: .shortAndLong, help: "text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    let (rows, silent) = try await arguments.spec.session(
      console,
      addresses: .available,
      onlyReads: true
    ) { try await VersionsOperation($0).run(asksSites: !offline) }
    let heading: String = "COMPONENT INSTALLED SPEC NEWEST-PATCH NEXT-MINOR END-OF-LIFE CHANGE"
    await console.out(try listing(rows, output, heading, row: Self.cells))
    if !silent.isEmpty { await console.say("no answer from \(silent.joined(separator: ", "))") }
    let unconfirmed: String = rows.filter { !$0.confirmed }.map(\.name).joined(separator: ", ")
    guard !unconfirmed.isEmpty else { return }
    await console.say("newer releases than this Kubewright knows may exist for: \(unconfirmed)")
  }

  private static func cells(_ row: ComponentVersion) -> [String] {
    let installed: String? = row.installed.isEmpty ? nil : row.installed.joined(separator: ",")
    let patch: String = row.confirmed || row.newestPatch != row.spec ? row.newestPatch : "unknown"
    let cells: [String?] = [
      row.name, installed, row.spec, patch, row.nextMinor, row.endOfLife, row.change,
    ]
    return cells.map { $0 ?? "-" }
  }
}
