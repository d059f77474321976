// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Artifacts
import Catalog
import Operations
import Values

struct ArtifactsCheckCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Ask the download sites and registries whether they have what a cluster needs.",
    discussion: """
      It downloads only pinned files whose source publishes no SHA-256 checksum, and keeps none. \
      It exits with 1 if something is missing, a site cannot be reached, or a file does not \
      match its pinned digest; --all checks the digests of images too.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(help: "Check the files, images and pinned charts of all releases, instead of a spec.")
  var all = false

  @Option(
    help: ArgumentHelp(
      "amd64, 386, arm64 or arm; repeat it for more (default: those of the hosts, or else amd64 "
        + "and arm64).",
      valueName: "arch"
    ),
    transform: { try parseArchitecture($0) }
  )
  var arch: [Architecture] = []

  @Option(name: .shortAndLong, help: "text or json.")
  var output: OutputFormat = .text

  func validate() throws {
    guard !all || arguments.spec.file == nil else {
      throw ValidationError("--all cannot be combined with a spec")
    }
  }

  func run(_ console: Console) async throws {
    let results: [Availability]
    if all {
      results = try await ArtifactCheck(ArtifactStore(cache: cacheDirectory() + "/artifacts"))
        .catalog(for: arch.isEmpty ? Catalog.publishedArchitectures : arch)
    } else {
      results = try await arguments.spec.session(console, addresses: .unneeded) { session in
        try await ArtifactCheckOperation(session).run(arch)
      }
    }
    await console.out(
      try listing(results, output, "NAME ARCH STATE LOCATION") { result in
        let detail = result.detail.map {
          ": " + $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
        return [
          result.name, result.architecture?.rawValue ?? "all", result.state.rawValue,
          result.location + (detail ?? ""),
        ]
      }
    )
    func count(_ state: Availability.State) -> Int { results.count { $0.state == state } }
    await console.say(
      "\(count(.found)) found, \(count(.differs)) with a different digest, \(count(.missing)) "
        + "missing, \(count(.unknown)) could not be checked"
    )
    // Nodes pull images by tag, so an image with a different digest is a failure only with --all.
    let refused: Int = results.count { $0.state == .differs && (all || !$0.name.contains(":")) }
    guard count(.missing) + count(.unknown) + refused == 0 else {
      throw ExitCode(1)
    }
  }
}
