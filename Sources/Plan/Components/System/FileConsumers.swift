// SPDX-License-Identifier: Apache-2.0

package import Resources

/// Finds the services that read a file, even if their component declares no dependency on it.
///
/// A service reads the drop-ins of its unit, and the files that its flags and fields name.
package struct FileConsumers {
  /// The paths in each file, by the file's usual path.
  private var named: [String: Set<String>] = [:]

  /// `previous` has the contents of the files before this run, which are searched too.
  package init(_ resources: [Resource], previous: [ResourceID: Observation] = [:]) {
    for case .file(let file) in resources where !file.isCredential {
      named[Self.usualPath(of: file.id)] =
        Self.paths(in: file.bytes).union(Self.paths(in: previous[file.id]?.content ?? []))
    }
  }

  /// Returns the `files` that the unit reads, including files that one of them refers to.
  package func files(among files: [ResourceID], readBy unit: Unit) -> [ResourceID] {
    let own = unit.name.hasSuffix(".service") ? unit.restartsFor.map(Self.usualPath) : []
    var paths = Set(own.flatMap { named[$0] ?? [] } + own.map(Self.directory))
    for root in ["/etc", "/lib", "/usr/lib"] {
      paths.insert("\(root)/systemd/system/\(unit.name).d")
    }
    var found: [ResourceID] = []
    while let next = files.first(where: { !found.contains($0) && Self.has(paths, $0) }) {
      found.append(next)
      paths.formUnion(named[Self.usualPath(of: next)] ?? [])
    }
    return found
  }

  /// A directory path covers its files only if it is a drop-in directory, such as `conf.d`.
  private static func has(_ paths: Set<String>, _ file: ResourceID) -> Bool {
    let path = usualPath(of: file)
    let directory = directory(of: path)
    // Runtimes watch the CNI configuration directory, so its files need no restart.
    guard directory != Layout.cniConfigurations else { return false }
    return paths.contains(path) || directory.hasSuffix(".d") && paths.contains(directory)
      || paths.contains { $0.hasPrefix(directory + "/*") }
  }

  private static func usualPath(of file: ResourceID) -> String {
    String(file.name.trimmingPrefix(Layout.flash))
  }

  private static func directory(of path: String) -> String {
    String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
  }

  /// Returns the absolute paths outside of comments.
  ///
  /// Scripts are skipped, because they name many paths that they do not read.
  private static func paths(in text: [UInt8]) -> Set<String> {
    guard !text.starts(with: "#!".utf8) else { return [] }
    let separators = Set(" \t\r=,\"'[]{}".utf8)
    let words = text.split(separator: 0x0A)
      .filter { line in line.contains(0x2F) && line.first { $0 != 0x20 } != 0x23 }
      .flatMap { $0.split(whereSeparator: separators.contains) }
    // systemd marks an optional file with a dash.
    let paths = words.map { $0.drop { $0 == 0x2D } }.filter { $0.first == 0x2F }
    return Set(paths.map { String(decoding: $0.last == 0x2F ? $0.dropLast() : $0, as: UTF8.self) })
  }
}
