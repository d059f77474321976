// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import SystemPackage
import Values

/// The directory of a new spec, which people commit and colleagues clone.
package struct Checkout: Sendable {
  /// The `.gitignore` patterns for the secret files that commands and the manual create.
  ///
  /// `*.conf` is not used, because it would also match the files that a spec copies to hosts.
  static let secrets: [String] = [
    ".kubewright/", "*.backup", "etcd*.db", "etcd-*.state", "before-*.db", "/passphrase",
    "/kubeconfig", "*.kubeconfig", "admin.conf", "kube-vip.conf", "rclone.conf", "*.password",
    "*.key", "/token", "/inventory.json", "/keys/", "/out/", "*.secret.yaml", "offsite.env",
  ]

  /// Absolute, with a trailing slash.
  private let directory: String

  package init(ofSpec file: String) {
    directory = Self.prefix(URL(filePath: file).absoluteURL.deletingLastPathComponent().path)
  }

  private static func prefix(_ directory: String) -> String {
    let path: String = URL(filePath: directory).standardized.path
    return path.hasSuffix("/") ? path : path + "/"
  }

  /// Returns a path relative to the spec's directory, or else to `~/`, if it is inside one of them.
  func portable(
    _ path: String,
    home: String = Files.home
  ) -> String {
    guard !path.hasPrefix("~") else { return path }
    let absolute: String = path.hasPrefix("/") ? path : directory + path
    let plain: String = URL(filePath: absolute).standardized.path
    let home: String = Self.prefix(home)
    if plain.hasPrefix(directory), !home.hasPrefix(directory) {
      return String(plain.dropFirst(directory.count))
    }
    return path == absolute && plain.hasPrefix(home) ? "~/\(plain.dropFirst(home.count))" : path
  }

  /// Appends the missing secret patterns to `.gitignore`, and any of `files` that are in the
  /// directory.
  /// - Throws: `Failure` (`state`) if it cannot be written.
  package func ignoreSecrets(and files: [String] = []) throws {
    let own: [String] = files.filter { file in !["/", "~", "../"].contains { file.hasPrefix($0) } }
      .map(Self.pattern)
    try append(patterns: Self.secrets + own)
  }

  /// Appends only this file of the directory to `.gitignore`.
  func ignore(file name: String) throws { try append(patterns: [Self.pattern(of: name)]) }

  private func append(patterns: [String]) throws {
    let path: String = directory + ".gitignore"
    let present = String(
      decoding: FileManager.default.contents(atPath: path) ?? Data(),
      as: UTF8.self
    )
    // Treat `!pattern` as present: appending the pattern would override the user's exception.
    let known: [String] = present.split(whereSeparator: \.isNewline).map {
      String($0.trimmingPrefix("!"))
    }
    let missing: [String] = patterns.distinct.filter { !known.contains($0) }
    guard !missing.isEmpty else { return }
    let title: String = "# Secrets of the cluster. Add an encrypted one with `git add --force`."
    let hasTitle: Bool = known.contains(title) && present.hasSuffix("\n")
    let lines: [String] = (present.isEmpty ? [title] : hasTitle ? [] : ["", title]) + missing
    do {
      let file: FileDescriptor = try FileDescriptor.open(
        path,
        .writeOnly,
        options: [.create, .append, .closeOnExec],
        permissions: [.ownerReadWrite, .groupRead, .otherRead]
      )
      try file.closeAfter { _ = try file.writeAll("\(lines.joined(separator: "\n"))\n".utf8) }
    } catch {
      throw Failure(
        .state,
        "cannot write \(path)",
        why: "\(error)",
        remedy: "check that its directory exists, and that you may write to both"
      )
    }
  }

  private static func pattern(of file: String) -> String {
    let special: Set<Character> = ["*", "?", "[", "\\", " "]
    let escaped: [String] = file.trimmingPrefix("./").map {
      special.contains($0) ? "\\\($0)" : "\($0)"
    }
    return "/" + escaped.joined()
  }
}
