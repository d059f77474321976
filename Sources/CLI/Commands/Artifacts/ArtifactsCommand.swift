// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Artifacts
import Catalog
import Engine
import Essentials
import Operations
import Spec
import Values

struct ArtifactsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "artifacts",
    abstract: "List, check, fetch, build and remove the binaries that clusters need.",
    subcommands: [
      ArtifactsListCommand.self, ArtifactsFetchCommand.self, ArtifactsBuildCommand.self,
      ArtifactsBundleCommand.self, ArtifactsNewestCommand.self,
      ArtifactsCheckCommand.self, ArtifactsPruneCommand.self,
    ]
  )
}

struct ArtifactOptions: ParsableArguments {
  @Option(
    name: .customLong("kubernetes"),
    help: "The Kubernetes version, such as \(Catalog.standard.proven)."
  )
  var version: String

  @Option(help: ArgumentHelp("amd64, 386, arm64 or arm.", valueName: "arch"))
  var arch: String = "amd64"

  @Flag(help: "Include kubectl and kubeadm.")
  var clients = false

  func validate() throws { _ = try request() }

  func request() throws -> ArtifactRequest {
    guard let version = KubernetesVersion(version),
      Catalog.standard.installable.contains(version.minor)
    else {
      throw ValidationError(
        "'\(version)' is not a version from \(Catalog.standard.installable.lowerBound) to "
          + "\(Catalog.standard.installable.upperBound), such as \(Catalog.standard.proven)"
      )
    }
    let architecture: Architecture = try parseArchitecture(arch)
    let cluster = ClusterSpec(
      name: "artifacts",
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: []
    )
    var request = cluster.artifactRequest(for: architecture)
    if clients { request.needed += [.kubectl, .kubeadm] }
    return request
  }
}

private func store() -> ArtifactStore {
  ArtifactStore(cache: cacheDirectory() + "/artifacts")
}

/// Returns the newest Kubernetes release that this machine can download or build.
func newestRelease(_ console: Console) async throws -> KubernetesVersion {
  try await store().newestAvailable(
    candidates: [Catalog.standard.newest],
    sources: [.published, .build],
    progress: console.artifactEvents
  )
}

struct ArtifactsListCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Show the files in the cache with their digests."
  )

  @Option(name: .shortAndLong, help: "text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    let text = try listing(store().list(), output, "NAME VERSION ARCH MIB SHA256 FROM") {
      [
        $0.name.rawValue, $0.version, $0.architecture.rawValue, String($0.size / 1_048_576),
        $0.digest.short, $0.source,
      ]
    }
    await console.out(text)
  }
}

struct ArtifactsPruneCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune",
    abstract: "Remove files from the cache that no command has used for some time.",
    discussion: "Commands that need them later fetch or build them again."
  )

  @Option(help: ArgumentHelp("Keep files used within this number of days.", valueName: "number"))
  var days: Int = 90

  @Flag(name: .shortAndLong, help: "Remove without asking.")
  var yes = false

  func validate() throws {
    // Another command may need today's files at this moment.
    guard days > 0 else { throw ValidationError("--days must be at least 1") }
  }

  func run(_ console: Console) async throws {
    let date = Date(timeIntervalSinceNow: -86_400 * Double(days))
    let unused = store().unused(since: date)
    guard !unused.isEmpty else {
      return await console.out("Nothing to remove: all files were used in the last \(days) days.")
    }
    let size = "\(unused.map(\.size).reduce(0, +) / 1_048_576) MiB"
    await console.say(
      try listing(unused, .text, "NAME VERSION ARCH MIB FROM", columns: Terminal.errorColumns) {
        [
          $0.name.rawValue, $0.version, $0.architecture.rawValue, String($0.size / 1_048_576),
          $0.source,
        ]
      }
    )
    try await console.require("Remove \(counted(unused.count, "file")) (\(size))?", yes)
    try await store().remove(unused, unusedSince: date, progress: console.artifactEvents)
    await console.out("Removed \(counted(unused.count, "file")) (\(size)).")
  }
}

struct ArtifactsFetchCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "fetch",
    abstract: "Fetch binaries, and check them against their published digests."
  )

  @OptionGroup var options: ArtifactOptions

  @Option(help: ArgumentHelp("A mirror of the projects' download sites.", valueName: "url"))
  var mirror: String?

  @Option(help: ArgumentHelp("A directory of binaries.", valueName: "dir"))
  var directory: String?

  func run(_ console: Console) async throws {
    let request = try options.request()
    let sources: [ArtifactSource] =
      directory.map { [.directory($0)] } ?? mirror.map { [.mirror($0)] } ?? [.published]
    let events = console.artifactEvents
    let stored = try await store().ensure(request, sources: sources, progress: events)
    try await store().confirm(stored, request, sources: sources, progress: events)
    await console.out(listing(stored))
  }
}

struct ArtifactsBuildCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "build",
    abstract: "Build binaries from the source of Kubernetes."
  )

  @OptionGroup var options: ArtifactOptions

  @Option(
    help: ArgumentHelp(
      "A Kubernetes source tree or its tar archive (default: fetch the source).",
      valueName: "path"
    )
  )
  var source: String?

  @Flag(help: "Build only the all-in-one hyperkube binary, which releases up to 1.16 have.")
  var hyperkube = false

  @Flag(name: .shortAndLong, help: "Install the Debian packages that the build needs.")
  var yes = false

  func run(_ console: Console) async throws {
    var request = try options.request()
    if hyperkube { request.needed = [.hyperkube] }
    let stored = try await store().build(
      request,
      tree: source,
      installPrerequisites: yes,
      progress: console.artifactEvents
    )
    await console.out(listing(stored))
  }
}

struct ArtifactsBundleCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "bundle",
    abstract: "Write one file with everything that a cluster's hosts need.",
    discussion: """
      For air-gapped sites: copy the file there, and install from it with \
      spec.artifacts.sources: [{bundle: FILE}]. Packages of the distribution are not in it.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Write this file (default: NAME-RELEASE.tar).", valueName: "file")
  )
  var output: String?

  @Option(
    help: ArgumentHelp(
      "amd64, 386, arm64 or arm; repeat it for more (default: those of the hosts).",
      valueName: "arch"
    ),
    transform: { try parseArchitecture($0) }
  )
  var arch: [Architecture] = []

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, addresses: .unneeded) { session in
      let cluster = session.cluster
      let path = output ?? "\(cluster.name)-\(cluster.kubernetes.version).tar"
      let missing = try await BundleOperation(session).run(
        arch,
        to: path,
        progress: console.artifactEvents
      )
      for image in missing {
        await console.say(
          "warning: no source has the image \(image), so hosts will pull it; to add it, "
            + (image.contains("@") ? "name it by its tag alone, and " : "")
            + "save it as images/NAME.tar in a directory among spec.artifacts.sources"
        )
      }
      await console.out(path)
    }
  }
}

/// Returns the architecture that Go or Debian calls `name`, such as `386` or `i386`.
/// - Throws: `ValidationError` for any other name.
func parseArchitecture(_ name: String) throws -> Architecture {
  let all: [Architecture] = Architecture.allCases
  guard let found = all.first(where: { $0.rawValue == name || $0.debianName == name }) else {
    throw ValidationError("'\(name)' is not one of \(all.map(\.rawValue).joined(separator: ", "))")
  }
  return found
}

struct ArtifactsNewestCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "newest",
    abstract: "Print the newest Kubernetes release that this machine can download or build."
  )

  func run(_ console: Console) async throws {
    await console.out(try await newestRelease(console).description)
  }
}

private func listing(_ stored: [ArtifactName: StoredArtifact]) -> String {
  table(
    stored.sorted { ($0.value.path, $0.key.rawValue) < ($1.value.path, $1.key.rawValue) }.map {
      [$0.key.rawValue, $0.value.version, $0.value.digest.hex, $0.value.path]
    }
  )
}
