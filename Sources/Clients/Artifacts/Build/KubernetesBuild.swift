// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import Platform
import Values

/// Builds Kubernetes' binaries with Go.
struct KubernetesBuild: Sendable {
  let tree: SourceTree
  let version: KubernetesVersion
  let architecture: Architecture
  let names: [ArtifactName]
  /// The scratch directory, `work` in the cache.
  let work: String
  let debian: DebianArchive
  let go: GoToolchain
  let progress: ArtifactEventSink

  /// The disk space that a first build needs: one architecture's object files, and the binaries.
  private static let neededBytes = 6 << 30
  /// The disk space that later builds need, when most object files are already in Go's cache.
  private static let neededBytesWarm = 2 << 30

  private static let targetPrefix = "programs-"

  /// Builds the binaries, and returns their directory.
  func run() async throws -> String {
    let clock = ContinuousClock()
    let start = clock.now
    let stage = "build Kubernetes \(version) for \(architecture.rawValue)"
    await progress(.started(stage: "\(stage): \(names.map(\.rawValue).joined(separator: ", "))"))
    let overlay = try await overlay()
    // Each run has its own directory, because the Go process of a killed run may still be writing.
    for name in Files.names(in: work) where name.hasPrefix(Self.targetPrefix) {
      try Files.remove("\(work)/\(name)")
    }
    let target = "\(work)/\(Self.targetPrefix)\(getpid())"
    try Files.makeDirectory(target)
    let mode = tree.mode
    let environment = go.environment(for: architecture, tree: tree, mode: mode, usesC: usesC)
    let directory = mode == .goPath ? tree.directoryInGoPath : tree.directory
    // Use Go's own DNS and user lookups, because hosts may have a different C library.
    let tags = "providerless" + (usesC ? " netgo osusergo" : "")
    let flags = ["-trimpath", "-tags", tags] + overlay
    let packages = names.map { "k8s.io/kubernetes/cmd/\($0.rawValue)" }
    let total = try await Tool.output(
      "go",
      ["list", "-deps"] + flags + packages,
      environment: environment,
      directory: directory,
      purpose: "listing Kubernetes' packages"
    ).split(whereSeparator: \.isNewline).count
    var done = 0
    _ = try await Tool.output(
      "go",
      ["build", "-v"] + flags + ["-ldflags", linkerFlags(), "-o", "\(target)/"] + packages,
      environment: environment,
      directory: directory,
      purpose: stage,
      takes: { line in
        // With -v, Go prints each package that it compiles. All other lines are about errors.
        guard !line.contains(" "), !line.contains(":"), line.contains("/") || done < total / 4
        else { return false }
        done += 1
        await progress(.progress(stage: stage, done: min(done, total), total: total))
        return true
      }
    )
    try Files.write([], to: warmMark)
    await progress(.finished(stage: stage, seconds: (clock.now - start) / .seconds(1)))
    return target
  }

  /// Whether the build includes C code.
  var usesC: Bool {
    tree.kubeletNeedsC && (names.contains(.kubelet) || names.contains(.hyperkube))
  }

  /// Returns Go's flag -overlay, which replaces files of the tree (`go help build`).
  private func overlay() async throws -> [String] {
    let mark = Digest(of: tree.directory).short
    var replacements = try await Reflect2Replacement(
      tree: tree,
      debian: debian,
      output: "\(work)/reflect2"
    ).replacements()
    if names.contains(.apiServer) || names.contains(.hyperkube), tree.lacksOpenAPI,
      let command = tree.openAPIGenerator
    {
      await progress(.note("generating the OpenAPI definitions"))
      let output: String = "\(work)/openapi-\(mark)"
      let generator = OpenAPIGenerator(tree: tree, command: command, go: go, output: output)
      replacements.merge(try await generator.replacements()) { $1 }
    }
    guard !replacements.isEmpty else { return [] }
    let file = "\(work)/overlay-\(mark).json"
    try Files.write(Array(try JSONEncoder().encode(["Replace": replacements])), to: file)
    return ["-overlay", file]
  }

  /// Returns linker flags that set the output of `kubelet --version` and the API's /version.
  ///
  /// Source: hack/lib/version.sh, `kube::version::ldflags`.
  private func linkerFlags() -> String {
    let values = [
      "gitVersion=\(version)", "gitMajor=\(version.minor.major)",
      "gitMinor=\(version.minor.minor)", "gitTreeState=archive",
    ]
    // Releases up to 1.16 use the first package. Go ignores flags for packages that do not exist.
    let packages =
      ["k8s.io/kubernetes/pkg/version"]
      + ["component-base/version", "client-go/pkg/version"].flatMap {
        ["k8s.io/kubernetes/vendor/k8s.io/\($0)", "k8s.io/\($0)"]
      }
    return
      (["-s", "-w"] + (usesC ? ["-linkmode external", "-extldflags -static"] : [])
      + packages.flatMap { package in values.map { "-X \(package).\($0)" } }).joined(separator: " ")
  }

  /// A file that exists once Go's cache has a complete build for this architecture.
  private var warmMark: String { "\(go.buildCache)/built-\(architecture.rawValue)" }

  /// - Throws: `Failure(.artifact)` if the cache's disk is too full for the build.
  func checkDisk() throws {
    try Files.makeDirectory(work)
    let needed = Files.exists(warmMark) ? Self.neededBytesWarm : Self.neededBytes
    guard let free = Files.freeBytes(at: work), free < needed else { return }
    throw Failure(
      .artifact,
      "building Kubernetes needs \(needed >> 30) GiB of free disk space at \(work)",
      why: "\(free >> 20) MiB are free",
      remedy: "delete some files, or set XDG_CACHE_HOME to a directory on another disk"
    )
  }
}

/// Checks that a release or a source tree has the all-in-one binary hyperkube.
enum Hyperkube {
  /// - Throws: `Failure(.invalidInput)`, because trying another source would not help.
  static func check(_ version: KubernetesVersion) throws {
    guard Catalog.standard.has(.hyperkube, at: version.minor) else {
      throw absent(from: "Kubernetes \(version)")
    }
  }

  /// - Throws: `Failure(.invalidInput)`, because trying another source would not help.
  static func check(_ tree: SourceTree) throws {
    guard tree.has(.hyperkube) else { throw absent(from: "the source tree \(tree.directory)") }
  }

  private static func absent(from source: String) -> Failure {
    let record = Catalog.standard.record(of: .hyperkube)
    return Failure(
      .invalidInput,
      "\(source) has no hyperkube",
      why: record.flatMap { record in
        record.last.map { "\($0) is the last release that has it (\(record.source))" }
      },
      remedy: "leave out --hyperkube; later releases have separate binaries"
    )
  }
}
