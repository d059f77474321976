// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// A Kubernetes source tree, and how Go builds it.
struct SourceTree: Sendable {
  let directory: String
  /// A GOPATH that has the tree, or a symlink to it, at `src/k8s.io/kubernetes`.
  let goPath: String

  var directoryInGoPath: String { "\(goPath)/src/k8s.io/kubernetes" }

  enum Mode: Sendable, Equatable {
    /// For trees without Go modules, and for those whose OpenAPI generator needs a GOPATH.
    case goPath
    case vendored
    /// Since 1.30, go.work lists the staging modules.
    case workspace
  }

  /// Uses the tree at `directory`, with a symlink to it in a GOPATH under `work`.
  /// - Throws: `Failure(.artifact)` if it is not a source tree of Kubernetes.
  init(at directory: String, work: String) throws {
    guard Files.exists("\(directory)/cmd/kube-apiserver"),
      Files.exists("\(directory)/vendor")
    else {
      throw Failure(
        .artifact,
        "\(directory) is not a source tree of Kubernetes",
        why: "cmd/kube-apiserver or vendor is missing"
      )
    }
    self.directory = directory
    goPath = "\(work)/gopath-\(Digest(of: directory).short)"
    try Files.makeDirectory("\(goPath)/src/k8s.io")
    try Files.link(directoryInGoPath, to: directory)
  }

  /// Unpacks a tar archive of a tree into `place`, which it replaces, and uses that tree.
  /// - Throws: `Failure(.artifact)` if the file is not an archive of Kubernetes' source.
  static func unpack(_ archive: String, into place: String, work: String) async throws -> Self {
    try Files.remove(place)
    try Files.makeDirectory(place)
    _ = try await Tool.output(
      "tar",
      ["--extract", "--file", archive, "--directory", place, "--no-same-owner"],
      purpose: "unpacking \(archive)"
    )
    // GitHub's archives have the tree in a directory, and those of dl.k8s.io do not.
    let names: [String] = Files.names(in: place)
    return try Self(at: names.count == 1 ? "\(place)/\(names[0])" : place, work: work)
  }

  /// Uses the tree inside the GOPATH `goPath`.
  init(inGoPath goPath: String) {
    self.goPath = goPath
    directory = "\(goPath)/src/k8s.io/kubernetes"
  }

  /// Whether the tree has the source of `name`.
  func has(_ name: ArtifactName) -> Bool {
    Files.exists("\(directory)/cmd/\(name.rawValue)")
  }

  /// Whether the OpenAPI definitions have to be generated before a build; newer trees include them.
  var lacksOpenAPI: Bool {
    openAPIGenerator != nil && !Files.exists("\(directory)/\(OpenAPIGenerator.path)")
  }

  /// The tree's generator of the OpenAPI definitions.
  var openAPIGenerator: OpenAPIGenerator.Command? {
    OpenAPIGenerator.Command.allCases.first { Files.exists("\(directory)/\($0.rawValue)") }
  }

  /// Whether a complete kubelet needs a C compiler.
  ///
  /// In older trees, cAdvisor omits container support if it is built without C, and its GPU library
  /// is written in C. Source: vendor/github.com/google/cadvisor and mindprince/gonvml of 1.15 and
  /// 1.20.
  var kubeletNeedsC: Bool {
    let vendor = "\(directory)/vendor/github.com"
    let handler = lines(of: "vendor/github.com/google/cadvisor/container/libcontainer/handler.go")
    let graphics = Files.names(in: "\(vendor)/mindprince/gonvml").filter { $0.hasSuffix(".go") }
    return handler.contains("// +build cgo") || graphics == ["bindings.go"]
  }

  /// The lowest `go` version in go.mod for which a tree is built in module mode.
  ///
  /// The go.mod files of older trees do not work with newer Go.
  private static let firstModuleLanguage = Minor(1, 18)

  /// The Go version in go.mod.
  var language: Minor {
    let line = lines(of: "go.mod").first { $0.hasPrefix("go ") }
    let numbers = line?.dropFirst(3).split(separator: ".").prefix(2).joined(separator: ".")
    return numbers.flatMap { Minor($0) } ?? Minor(1, 0)
  }

  var mode: Mode {
    if Files.exists("\(directory)/go.work") { return .workspace }
    return lacksOpenAPI || language < Self.firstModuleLanguage ? .goPath : .vendored
  }

  /// Checks that the tree is the release `wanted`.
  /// - Returns: false if the tree does not state its release, and nothing contradicts `wanted`.
  /// - Throws: `Failure(.artifact)` if it is another release.
  func confirm(_ wanted: KubernetesVersion) async throws -> Bool {
    func mismatch(_ found: String) -> Failure {
      Failure(
        .artifact,
        "the source tree \(directory) is \(found), not \(wanted)",
        remedy: "correct --kubernetes, or leave out --source"
      )
    }
    if let found = await version() {
      guard found == wanted else { throw mismatch(found.description) }
      return true
    }
    if let found = newestChangeLog, found != wanted.minor { throw mismatch(found.description) }
    return false
  }

  /// Returns the tree's release from Debian's change log, its archive's tag or its Git tag; nil if
  /// there is none.
  func version() async -> KubernetesVersion? {
    if let stated = debianVersion ?? archivedTag { return stated }
    guard Files.exists("\(directory)/.git"),
      let tag = try? await LocalCommand(
        ["git", "-C", directory, "describe", "--tags", "--exact-match", "--match", "v*"]
      ).outcome(),
      tag.exitCode == 0
    else { return nil }
    return KubernetesVersion(tag.output.trimmed)
  }

  private func lines(of path: String) -> [Substring] {
    let text: [UInt8] = (try? Files.read("\(directory)/\(path)")) ?? []
    return String(decoding: text, as: UTF8.self).split(whereSeparator: \.isNewline)
  }

  private var debianVersion: KubernetesVersion? {
    guard let line = lines(of: "debian/changelog").first, let open = line.firstIndex(of: "("),
      let close = line.firstIndex(of: ")"), open < close
    else { return nil }
    return KubernetesVersion(DebianArchive.upstream(line[line.index(after: open)..<close]))
  }

  /// The release among the names of the commit, which `git archive` writes into a condition of a
  /// script.
  ///
  /// Source: hack/lib/version.sh and hack/lib/.gitattributes of 1.11 to 1.36.
  private var archivedTag: KubernetesVersion? {
    let start: String = "if [[ '"
    for line in lines(of: "hack/lib/version.sh") {
      let code: Substring = line.drop(while: \.isWhitespace)
      guard code.hasPrefix(start) else { continue }
      let names: Substring = code.dropFirst(start.count).prefix { $0 != "'" }
      for name in names.split(separator: ",") {
        let text: String = String(name).trimmed
        if text.hasPrefix("tag: "), let tag = KubernetesVersion(String(text.dropFirst(5))) {
          return tag
        }
      }
    }
    return nil
  }

  /// The minor of the newest change log.
  ///
  /// The log does not tell the patch, because a release's notes are written after its tag.
  private var newestChangeLog: Minor? {
    let start: String = "CHANGELOG-"
    let names: [String] =
      Files.names(in: directory) + Files.names(in: "\(directory)/CHANGELOG")
    return names.filter { $0.hasPrefix(start) }
      .compactMap { Minor(String($0.dropFirst(start.count).dropLast(".md".count))) }.max()
  }
}
