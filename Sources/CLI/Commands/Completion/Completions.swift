// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Lab
import Platform
import Spec
import Values

/// Completes names from local files.
///
/// It connects nowhere, decrypts nothing and prints no errors.
enum Completions {
  static var hosts: CompletionKind {
    offering { line, _ in hostNames(line).filter { !line.values.contains($0) } }
  }

  static var services: CompletionKind {
    offering { line, _ in
      guard let spec = spec(at: line.spec),
        let host = spec.hosts.first(where: { line.values.contains($0.name) })
      else { return [] }
      return spec.services(on: host).map(\.binary)
    }
  }

  static var hostsAndKeys: CompletionKind {
    offering { line, prefix in hostNames(line) + keys(startingWith: prefix) }
  }

  static var labHosts: CompletionKind {
    offering { line, _ in
      let path: String = line.file ?? "topology.yaml"
      guard let text = text(at: path) else { return [] }
      let (topology, _) = Topology.read(text: text, file: path)
      return topology?.machines.map(\.name) ?? []
    }
  }

  private static func offering(
    _ names: @escaping @Sendable (PartialCommandLine, String) -> [String]
  )
    -> CompletionKind
  {
    .custom { (words: [String], index: Int, _: String) -> [String] in
      // The parser's prefix comes from the last word, even if the cursor is in an earlier word.
      names(PartialCommandLine(words, at: index), words.indices.contains(index) ? words[index] : "")
    }
  }

  /// Returns the spec keys that complete `prefix` at its nesting level.
  ///
  /// If only one key matches, its child keys are offered too, so that the shell does not end the
  /// word with a space.
  private static func keys(startingWith prefix: String) -> [String] {
    func depth(_ path: String) -> Int { path.count { $0 == "." } }
    let all: [String] = SpecKey.file.paths.filter { $0.hasPrefix(prefix) }
    let level: [String] = all.filter { depth($0) == depth(prefix) }
    return level.count == 1 ? all.filter { depth($0) <= depth(prefix) + 1 } : level
  }

  private static func hostNames(_ line: PartialCommandLine) -> [String] {
    spec(at: line.spec)?.hosts.map(\.name) ?? []
  }

  private static func spec(at path: String) -> ClusterSpec? {
    guard let written = text(at: path) else { return nil }
    let source: SpecSource = SpecSource(path: path)
    let result: SpecResult = source.parse(written)
    guard let pending = result.pending else { return result.forRenewal }
    let file: String = source.resolved(pending.hostsFile)
    guard let hosts = text(at: file), !SpecFile.isEncrypted(at: file) else { return nil }
    return source.parse(written, hosts: (hosts, file)).forRenewal
  }

  /// Reads only a regular file: a pipe or a terminal would block the shell.
  private static func text(at path: String) -> String? {
    var status: stat = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return try? UserFile.text(path, limit: .spec, what: "file", remedy: "")
  }
}
