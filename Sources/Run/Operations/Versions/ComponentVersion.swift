// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Values

/// One row of `versions`; its releases have no leading v.
package struct ComponentVersion: Encodable, Sendable {
  package let name: String
  /// The installed releases; empty if none was reported.
  package let installed: [String]
  package let spec: String
  package let newestPatch: String
  package let nextMinor: String?
  package let endOfLife: String?
  /// Whether the project's release list was fetched; otherwise only the catalog's releases count.
  package let confirmed: Bool
  /// The line to put in the spec to get the newest patch, or else the next minor.
  package let change: String?
}

/// A part of a cluster whose release the spec can set.
struct VersionedPart: Sendable {
  let name: String
  let version: String
  /// The releases that the catalog names.
  var known: [String]
  var list: ReleaseList?
  /// The line of the spec, with `VERSION` for the release.
  let line: String
  /// The API path, relative to `namespaces/`, of the workload that the component's version is read
  /// from.
  var workload: String?
  var endOfLife: Timestamp?

  static func bare(_ tag: String) -> String { String(tag.drop { $0 == "v" }) }

  /// Returns the numeric components of a release; empty for a pre-release or any other tag.
  private static func numbers(_ release: String) -> [Int] {
    guard release.wholeMatch(of: /[0-9]+(\.[0-9]+){1,2}(-flannel[0-9]+)?/) != nil else { return [] }
    return release.split { !$0.isNumber }.compactMap { Int($0) }
  }

  func row(installed: [String], announced: [String]?) -> ComponentVersion {
    func minor(_ release: String) -> [Int] { Array(Self.numbers(release).prefix(2)) }
    func precedes(_ left: String, _ right: String) -> Bool {
      Self.numbers(left).lexicographicallyPrecedes(Self.numbers(right))
    }
    let own: String = Self.bare(version)
    let all: [String] = (known + (announced ?? [])).map { Self.bare($0) }
    // A pre-release precedes its release.
    let base: String = own.replacing(/-(alpha|beta|rc).*/, with: "")
    let candidates: [String] = minor(base).isEmpty ? [] : all.sorted(by: precedes)
    let newer: [String] = candidates.filter { $0 != own && !precedes($0, base) }
    let patch: String? = newer.last { minor($0) == minor(base) }
    let following: [Int]? = newer.map(minor).first { $0 != minor(base) }
    let next: String? = newer.last { minor($0) == following }
    let prefix: String = version.hasPrefix("v") ? "v" : ""
    return ComponentVersion(
      name: name,
      installed: Set(installed).sorted(),
      spec: own,
      newestPatch: patch ?? own,
      nextMinor: next,
      endOfLife: endOfLife.map { String($0.description.prefix(10)) },
      confirmed: announced != nil,
      change: (patch ?? next).map { line.replacing("VERSION", with: prefix + $0) }
    )
  }
}
