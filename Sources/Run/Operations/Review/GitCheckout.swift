// SPDX-License-Identifier: Apache-2.0

import Engine
import Platform
import Values

/// The git repository that contains a spec.
struct GitCheckout: Sendable {
  private let directory: String

  /// Returns nil if no repository contains `path`.
  init?(containing path: String) {
    guard let real = RealPath.of(path.isEmpty ? "/" : path) else { return nil }
    let parts: [Substring] = real.split(separator: "/")
    let parents: [String] = (0...parts.count).map { parts.prefix($0).map { "/\($0)" }.joined() }
    guard parents.contains(where: { PathKind(at: "\($0)/.git") != nil }) else { return nil }
    directory = real
  }

  /// Returns nil if git is missing or fails, or if there is no commit yet.
  func head() async -> AppliedCommit? {
    let words: [Substring] =
      await git("rev-list", "-1", "--timestamp", "HEAD", "--")?.split(
        whereSeparator: \.isWhitespace
      )
      ?? []
    guard words.count == 2, let time = Int(words[0]) else { return nil }
    let changes: String = await git("status", "--porcelain") ?? ""
    return AppliedCommit(id: String(words[1]), time: time, isModified: !changes.isEmpty)
  }

  /// Returns the part of `commit` that this checkout is known to lack; nil if it lacks nothing.
  func missingPart(of commit: AppliedCommit) async -> String? {
    guard commit.id.utf8.allSatisfy(\.isHexDigit), let head = await head() else { return nil }
    let name: String = "the commit \(commit.id.prefix(12))"
    if head.id == commit.id {
      return commit.isModified && !head.isModified ? "the uncommitted changes to \(name)" : nil
    }
    guard await git("merge-base", "--is-ancestor", commit.id, "HEAD") == nil else { return nil }
    // A shallow clone, as in CI, has no history to search, so compare the commit dates instead.
    let isShallow: Bool = await git("rev-parse", "--is-shallow-repository") == "true\n"
    return !isShallow || head.time < commit.time ? name : nil
  }

  /// Returns the files at or below `name` that git tracks, or that `git add` would take.
  func unignoredFiles(at name: String) async -> [(path: String, isTracked: Bool)] {
    let list: String? =
      await git("ls-files", "-ztco", "--exclude-standard", "--", ":(literal)\(name)")
    return (list ?? "").split(separator: "\0").map {
      (path: "\(directory)/\($0.dropFirst(2))", isTracked: !$0.hasPrefix("?"))
    }
  }

  private func git(_ words: String...) async -> String? {
    let command: LocalCommand = LocalCommand(
      ["git"] + words,
      environment: ["GIT_NO_LAZY_FETCH": "1", "GIT_OPTIONAL_LOCKS": "0"],
      directory: directory
    )
    guard let outcome = try? await command.outcome(), outcome.exitCode == 0 else { return nil }
    return outcome.output
  }
}
