// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// Reads the files of a chart on this machine.
package enum ChartDirectory {
  /// Returns a digest of the archive at `path`, or of the files of a directory.
  ///
  /// Hidden files do not count, because they differ between the machines of two operators.
  /// - Throws: `Failure` (`invalidInput`) if there is no chart.
  package static func digest(of path: String) throws -> Digest {
    guard let kind = PathKind(at: path) else {
      throw Failure(
        .invalidInput,
        "spec.charts names \(path), which does not exist",
        remedy: "correct the path, or add `repository` and `version` for a published chart"
      )
    }
    guard kind == .directory else { return Digest(of: try bytes(path)) }
    guard FileManager.default.fileExists(atPath: "\(path)/Chart.yaml") else {
      throw Failure(
        .invalidInput,
        "spec.charts names \(path), which has no Chart.yaml",
        remedy: "name the directory of a chart; plain objects belong in spec.manifests"
      )
    }
    let names = try files(in: path).filter { !"/\($0)".contains("/.") }
    let lines = try names.map { "\(Digest(of: try bytes("\(path)/\($0)"))) \($0)\n" }
    return Digest(of: lines.joined())
  }

  /// Returns the sorted paths of the files below `directory`, following symlinks as Helm does.
  /// - Throws: `Failure` (`invalidInput`) if symlinks form a cycle.
  package static func files(in directory: String) throws -> [String] {
    try files(in: directory, below: [])
  }

  private static func files(in directory: String, below parents: [String]) throws -> [String] {
    try Task.checkCancellation()
    let manager = FileManager.default
    guard let real = RealPath.of(directory) else { return [] }
    guard !parents.contains(real) else {
      throw Failure(
        .invalidInput,
        "the symlinks in a chart form a cycle: \(directory) leads back to \(real)",
        remedy: "remove the link"
      )
    }
    let names: [String]
    do { names = try manager.contentsOfDirectory(atPath: directory) } catch {
      throw Failure(.invalidInput, "cannot read \(directory)", why: Failure.reason(of: error))
    }
    return try names.sorted().flatMap { name -> [String] in
      guard name != ".git", let kind = PathKind(at: "\(directory)/\(name)") else { return [] }
      guard kind == .directory else { return [name] }
      return try files(in: "\(directory)/\(name)", below: parents + [real]).map { "\(name)/\($0)" }
    }
  }

  static func bytes(_ path: String) throws -> [UInt8] {
    try UserFile.bytes(path, limit: .manifest, what: "chart's file", remedy: "make it readable")
  }
}
