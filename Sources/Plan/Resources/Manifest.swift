// SPDX-License-Identifier: Apache-2.0

import Values

/// The list of everything that Kubewright installed on a host, which the host stores.
package struct Manifest: Sendable, Equatable {
  /// Empty if the host has no manifest.
  package var cluster: String
  /// In the order of installation.
  package var entries: [ManifestEntry]

  /// Returns the first line: the format, its version and the name of the cluster.
  package static func header(cluster: String) -> String { "\(format) \(Token.encode(cluster))" }

  /// The manifest's format version; Kubewright refuses hosts whose manifest has a different one.
  ///
  /// Raise the number to lock older Kubewright versions out of hosts with files or settings that
  /// they must not remove. A new resource kind needs no new number, because older versions already
  /// refuse manifests with unknown kinds.
  private static let format = "kubewright-manifest 1"

  /// Reads a manifest; the text is empty if the host has none.
  /// - Throws: `Failure` (`preflight`) if the text is damaged, has another format, or has resources
  ///   of a newer version.
  package static func parse(_ text: String) throws -> Manifest {
    var lines = text.byteLines
    while lines.last == "" { lines.removeLast() }
    guard let header = lines.first else { return Manifest(cluster: "", entries: []) }
    guard header.hasPrefix(format + " "),
      let cluster = Token.decode(header.dropFirst(format.count + 1)), !cluster.isEmpty
    else {
      throw damaged("its first line is '\(TerminalText.escape(String(header.prefix(80))))'")
    }
    let entries = try lines.dropFirst().enumerated().map { index, line in
      guard let entry = ManifestEntry(line: line) else {
        throw damaged(
          "line \(index + 2) is '\(TerminalText.escape(String(line.prefix(80))))'"
        )
      }
      return entry
    }
    if let unknown = entries.first(where: { !$0.isKnown }) {
      throw Failure(
        .preflight,
        "a newer version of kubewright has changed the host",
        why: "this version does not know '\(TerminalText.escape(unknown.id.description))'",
        remedy: "use the newer version"
      )
    }
    return Manifest(cluster: cluster, entries: entries)
  }

  private static func damaged(_ why: String) -> Failure {
    Failure(
      .preflight,
      "cannot read the host's \(HostScript.manifestPath)",
      why: why,
      remedy: "use the version of kubewright that wrote it, or restore the file from a backup"
    )
  }
}

/// An installed resource, with everything that `reset` needs to remove it.
package struct ManifestEntry: Sendable, Equatable {
  package var id: ResourceID
  /// `key=value`.
  ///
  /// Keys that start with `@` describe the host before the installation.
  package var fields: [String]

  package init(id: ResourceID, fields: [String] = []) {
    self.id = id
    self.fields = fields
  }

  /// Reads a line; returns nil if it is invalid, or has a path that Kubewright never writes.
  init?(line: String) {
    let words = line.words
    guard let first = words.first, let id = ResourceID(token: first) else { return nil }
    var fields: [String] = []
    for word in words.dropFirst() {
      guard let field = Token.decode(word), field.contains("=") else { return nil }
      fields.append(field)
    }
    self.init(id: id, fields: fields)
    if Self.pathKinds.contains(id.kind) {
      let parts = id.name.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      // No part may be empty, `.` or `..`.
      guard parts.count > 1, parts[0].isEmpty,
        parts.dropFirst().allSatisfy({ $0.count > 2 || !"..".utf8.starts(with: $0) })
      else { return nil }
    }
  }

  private static let pathKinds: Set = [
    File.kind, Directory.kind, Link.kind, ManagedBlock.kind, Binary.kind, UnpackedArchive.kind,
  ]

  package var line: String { ([id.token] + fields.map(Token.encode)).joined(separator: " ") }

  /// The fields without those that describe the host before the installation.
  var plannedFields: [String] { fields.filter { !$0.hasPrefix("@") } }

  var foundFields: [String] { fields.filter { $0.hasPrefix("@") } }

  subscript(_ key: String) -> String? { values(key).first }

  package func values(_ key: String) -> [String] {
    fields.filter { $0.hasPrefix(key + "=") }.map { String($0.dropFirst(key.count + 1)) }
  }
}
