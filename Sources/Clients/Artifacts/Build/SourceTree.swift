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
    guard LocalFile.exists("\(directory)/cmd/kube-apiserver"),
      LocalFile.exists("\(directory)/vendor")
    else {
      throw Failure(
        .artifact,
        "\(directory) is not a source tree of Kubernetes",
        why: "cmd/kube-apiserver or vendor is missing"
      )
    }
    self.directory = directory
    goPath = "\(work)/gopath-\(Digest(of: directory).short)"
    try LocalFile.makeDirectory("\(goPath)/src/k8s.io")
    try LocalFile.link(directoryInGoPath, to: directory)
  }

  /// Uses the tree inside the GOPATH `goPath`.
  init(inGoPath goPath: String) {
    self.goPath = goPath
    directory = "\(goPath)/src/k8s.io/kubernetes"
  }

  /// Whether the tree has the source of `name`.
  func has(_ name: ArtifactName) -> Bool {
    LocalFile.exists("\(directory)/cmd/\(name.rawValue)")
  }

  /// Whether the OpenAPI definitions have to be generated before a build; newer trees include them.
  var lacksOpenAPI: Bool {
    LocalFile.exists("\(directory)/vendor/k8s.io/kube-openapi/cmd/openapi-gen")
      && !LocalFile.exists("\(directory)/\(OpenAPIGenerator.path)")
  }

  /// Whether a complete kubelet needs a C compiler.
  ///
  /// In older trees, cAdvisor omits container support if it is built without C, and its GPU library
  /// is written in C. Source: vendor/github.com/google/cadvisor and mindprince/gonvml of 1.15 and
  /// 1.20.
  var kubeletNeedsC: Bool {
    let vendor = "\(directory)/vendor/github.com"
    let handler =
      (try? LocalFile.read("\(vendor)/google/cadvisor/container/libcontainer/handler.go")) ?? []
    let lines = String(decoding: handler, as: UTF8.self).split(whereSeparator: \.isNewline)
    let graphics = LocalFile.names(in: "\(vendor)/mindprince/gonvml").filter { $0.hasSuffix(".go") }
    return lines.contains("// +build cgo") || graphics == ["bindings.go"]
  }

  /// The lowest `go` version in go.mod for which a tree is built in module mode.
  ///
  /// The go.mod files of older trees do not work with newer Go.
  private static let firstModuleLanguage = Minor(1, 18)

  /// The Go version in go.mod.
  private var language: Minor {
    let text = (try? LocalFile.read("\(directory)/go.mod")) ?? []
    let line = String(decoding: text, as: UTF8.self).split(whereSeparator: \.isNewline)
      .first { $0.hasPrefix("go ") }
    let numbers = line?.dropFirst(3).split(separator: ".").prefix(2).joined(separator: ".")
    return numbers.flatMap { Minor($0) } ?? Minor(1, 0)
  }

  var mode: Mode {
    if LocalFile.exists("\(directory)/go.work") { return .workspace }
    return lacksOpenAPI || language < Self.firstModuleLanguage ? .goPath : .vendored
  }

  /// Returns the tree's version from Debian's change log, the Git tag or Kubernetes' change log;
  /// nil if there is none.
  func version() async -> KubernetesVersion? {
    if let log = try? LocalFile.read("\(directory)/debian/changelog") {
      let line = String(decoding: log.prefix { $0 != 0x0a }, as: UTF8.self)
      if let open = line.firstIndex(of: "("), let close = line.firstIndex(of: ")"), open < close,
        let version = KubernetesVersion(
          DebianArchive.upstream(line[line.index(after: open)..<close])
        )
      {
        return version
      }
    }
    if LocalFile.exists("\(directory)/.git"),
      let tag = try? await LocalCommand(
        ["git", "-C", directory, "describe", "--tags", "--exact-match", "--match", "v*"]
      ).outcome(),
      tag.exitCode == 0, let version = KubernetesVersion(tag.output.trimmed)
    {
      return version
    }
    let logs = LocalFile.names(in: "\(directory)/CHANGELOG").compactMap { name in
      Minor(String(name.dropFirst("CHANGELOG-".count).dropLast(".md".count)))
    }
    guard let newest = logs.max(),
      let log = try? LocalFile.read("\(directory)/CHANGELOG/CHANGELOG-\(newest).md")
    else { return nil }
    return String(decoding: log, as: UTF8.self).split(whereSeparator: \.isNewline).lazy
      .compactMap { $0.hasPrefix("# v") ? KubernetesVersion(String($0.dropFirst(2))) : nil }.first
  }
}
