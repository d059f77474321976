// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Essentials
import Operations
import Platform
import Spec
import Values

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

  @Flag(help: "Do not contact any download site.")
  var offline = false

  @Option(name: .shortAndLong, help: "text or json.")
  var output: OutputFormat = .text

  @Flag(help: "Set kubernetes.version in the spec's file to the newest patch of its minor.")
  var write: Bool = false

  func run(_ console: Console) async throws {
    let (rows, silent) = try await arguments.spec.session(
      console,
      addresses: .available,
      from: .validFile
    ) { try await VersionsOperation($0).run(asksSites: !offline) }
    let heading: String = "COMPONENT INSTALLED SPEC NEWEST-PATCH NEXT-MINOR END-OF-LIFE CHANGE"
    await console.out(try listing(rows, output, heading, row: Self.cells))
    if !silent.isEmpty { await console.say("no answer from \(silent.joined(separator: ", "))") }
    if write { try await writePatch(among: rows, console) }
    let unconfirmed: String = rows.filter { !$0.confirmed }.map(\.name).joined(separator: ", ")
    guard !unconfirmed.isEmpty else { return }
    await console.say("newer releases than this Kubewright knows may exist for: \(unconfirmed)")
  }

  private func writePatch(among rows: [ComponentVersion], _ console: Console) async throws {
    let path: String = arguments.spec.path
    let written: KubernetesVersion = try await arguments.spec.read(console).kubernetes.version
    guard let row = rows.first(where: { $0.name == "kubernetes" }),
      let newest = KubernetesVersion(row.newestPatch), newest.minor == written.minor,
      newest > written
    else { return await console.say("\(path) is unchanged: no newer patch is known") }
    let old: String = try SpecSource(path: path).text()
    guard let text = SpecReader.text(old, withVersion: newest) else {
      throw Failure(
        .invalidInput,
        "\(path) does not set kubernetes.version itself",
        remedy: "set \(newest) in its base, which other clusters may share, or add the key here"
      )
    }
    var status: stat = stat()
    let mode: UInt16 = stat(path, &status) == 0 ? UInt16(status.st_mode & 0o777) : 0o644
    try AtomicFile.write(Array(text.utf8), to: RealPath.of(path) ?? path, mode: FileMode(mode))
    await console.say("\(path) now has \(newest); `kubewright up` installs it")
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
