// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Runs Go without network access, and without cgo unless the source needs it.
struct GoToolchain: Sendable {
  /// Go's build cache, `go-build` in Kubewright's cache, which lets an interrupted build resume.
  let buildCache: String

  /// The first Go that has the flag -overlay.
  ///
  /// Source: the release notes of Go 1.16.
  static let oldest = Minor(1, 16)

  /// Checks that the installed Go is `needed` or newer.
  /// - Throws: `Failure(.artifact)` naming both releases.
  func require(_ needed: Minor, for purpose: String) async throws {
    let text: String = try await Tool.output(
      "go",
      ["version"],
      environment: environment(for: nil),
      purpose: "asking Go for its version"
    )
    guard let found = Self.release(in: text), found < needed else { return }
    throw Failure(
      .artifact,
      "\(purpose) needs Go \(needed) or newer",
      why: "\(Tool.path(of: "go") ?? "go") is Go \(found)",
      remedy: "install a newer Go from https://go.dev/dl, and put it first in PATH"
    )
  }

  /// Returns the release in the output of `go version`, such as `go version go1.19.8 linux/amd64`.
  static func release(in text: String) -> Minor? {
    let start: String = "go1."
    let word: Substring? = text.split(whereSeparator: \.isWhitespace).first { $0.hasPrefix(start) }
    guard let word, let number = Int(word.dropFirst(start.count).prefix(while: \.isNumber)) else {
      return nil
    }
    return Minor(1, number)
  }

  /// Builds the source in `directory` without cgo, and returns the binary.
  /// - Throws: `Failure(.artifact)` with the compiler's errors.
  func build(_ directory: String, for architecture: Architecture) async throws -> [UInt8] {
    let binary = "\(directory)/program"
    _ = try await Tool.output(
      "go",
      ["build", "-trimpath", "-ldflags", "-s -w -buildid=", "-o", binary, "."],
      environment: environment(for: architecture),
      directory: directory,
      purpose: "building \(directory)"
    )
    return try Files.read(binary)
  }

  /// Returns the environment for a build for `architecture`; nil stands for this machine's.
  func environment(
    for architecture: Architecture?,
    tree: SourceTree? = nil,
    mode: SourceTree.Mode = .goPath,
    usesC: Bool = false
  ) -> [String: String?] {
    var environment: [String: String?] = [
      "CGO_ENABLED": usesC ? "1" : "0", "GOCACHE": buildCache, "GOOS": nil, "GOARCH": nil,
      "GOARM": nil,
      "GOPROXY": "off", "GOTOOLCHAIN": "local", "GO111MODULE": "off", "GOFLAGS": "",
      "GOROOT": nil, "GOENV": "off",
    ]
    if let architecture {
      environment["GOOS"] = "linux"
      environment["GOARCH"] = architecture.rawValue
      if architecture == .arm { environment["GOARM"] = "7" }
    }
    if let tree {
      environment["GOPATH"] = tree.goPath
      // Go takes its working directory from PWD. Without PWD, it resolves the symlink to the source
      // tree, whose real path is outside GOPATH.
      environment["PWD"] = mode == .goPath ? tree.directoryInGoPath : tree.directory
    }
    if mode != .goPath {
      environment["GO111MODULE"] = "on"
      environment["GOFLAGS"] = "-mod=vendor"
    }
    return environment
  }
}
