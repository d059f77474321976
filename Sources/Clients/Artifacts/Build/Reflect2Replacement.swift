// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Replaces the library reflect2 in older source trees, which newer Go versions break.
///
/// reflect2 before 1.0.2 uses the map iterator of Go 1.17 and older. An API server that is built
/// with newer Go crashes when it writes an object's labels. Debian has a package of reflect2 1.0.2.
struct Reflect2Replacement: Sendable {
  let tree: SourceTree
  let debian: DebianArchive
  /// The directory for the library; the source tree is not changed.
  let output: String

  private static let library = "github.com/modern-go/reflect2"
  private static let package = "golang-github-modern-go-reflect2-dev"
  /// The declaration that no longer works with Go 1.18.
  private static let outdated =
    "func mapiterinit(rtype unsafe.Pointer, m unsafe.Pointer) *hiter"

  private var vendored: String { "vendor/\(Self.library)" }

  private var isNeeded: Bool {
    let text = (try? Files.read("\(tree.directory)/\(vendored)/unsafe_link.go")) ?? []
    return String(decoding: text, as: UTF8.self).contains(Self.outdated)
  }

  /// Returns the replacements for Go's overlay; an empty path removes a file.
  /// - Throws: `Failure(.artifact)` if the library is needed and cannot be fetched.
  func replacements() async throws -> [String: String] {
    guard isNeeded else { return [:] }
    let library = "\(output)/usr/share/gocode/src/\(Self.library)"
    if !Files.exists(library) {
      try Files.remove(output)
      try Files.makeDirectory(output)
      _ = try await debian.unpack(Self.package, .amd64, into: output)
    }
    let place = "\(tree.directoryInGoPath)/\(vendored)"
    var replacements: [String: String] = [:]
    for name in Files.names(in: "\(tree.directory)/\(vendored)") where name.hasSuffix(".go") {
      replacements["\(place)/\(name)"] = ""
    }
    for name in Files.names(in: library) where name.hasSuffix(".go") {
      replacements["\(place)/\(name)"] = "\(library)/\(name)"
    }
    return replacements
  }
}
