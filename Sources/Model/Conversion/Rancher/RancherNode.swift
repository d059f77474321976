// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The configuration of one k3s or RKE2 node: a file, and the drop-ins in `FILE.d`.
struct RancherNode {
  let file: String
  let root: Source
  private(set) var isServer: Bool = false
  private var values: [String: [Source]] = [:]

  /// A later file replaces the value of `key`, and appends the value of `key+`.
  ///
  /// Source: k3s pkg/configfilearg/parser.go, readConfigFile.
  static func all(in documents: [Source], _ draft: inout SpecDraft) -> [Self] {
    var nodes: [Self] = []
    var files: [String: [Source]] = Dictionary(grouping: documents, by: mainFile)
    for file in documents.map(mainFile) {
      let parts = (files.removeValue(forKey: file) ?? []).sorted { $0.position < $1.position }
      guard let root = parts.first else { continue }
      var node = Self(file: file, root: root)
      for (written, value) in parts.flatMap(\.members) {
        let key = RancherKeys.plain(written)
        if key == written {
          for old in node.values.removeValue(forKey: key) ?? [] {
            draft.leaveOut(old, "\(value.position) replaces it")
          }
        }
        node.values[key, default: []].append(value)
      }
      node.isServer = node.looksLikeServer
      nodes.append(node)
    }
    return nodes
  }

  private init(file: String, root: Source) {
    self.file = file
    self.root = root
  }

  private static func mainFile(_ document: Source) -> String {
    let path = document.position.file
    let directory = path[..<(path.lastIndex(of: "/") ?? path.startIndex)]
    return directory.hasSuffix(".d") ? String(directory.dropLast(2)) : path
  }

  var keys: [String] { values.keys.sorted() }

  /// Returns the lists or single values of a key, one for each file that adds to it.
  func wholes(_ key: String) -> [Source] { values[key] ?? [] }

  /// The non-empty scalar values of a key.
  subscript(_ key: String) -> [Source] { wholes(key).flatMap(\.items).filter { $0.text != nil } }

  /// Returns a Boolean key if it is true; the tools also accept `"true"` in quotes.
  func on(_ key: String) -> Source? { self[key].last { $0.isTrue || $0.text == "true" } }

  /// Whether the file suggests a server; the actual role is set on the command line.
  private var looksLikeServer: Bool {
    let joins = !self["server"].isEmpty
    let hasServerKeys = keys.contains(where: RancherKeys.isOfServers)
    if hasServerKeys, !joins { return true }
    let usual: [Substring] = ["etc", "rancher", "k3s", "rke2"]
    let parts: [Substring] = file.lowercased().split(separator: "/").filter { !usual.contains($0) }
    for part in parts.suffix(2).reversed() {
      if ["agent", "worker"].contains(where: { part.contains($0) }) { return false }
      if ["server", "master", "control"].contains(where: { part.contains($0) }) { return true }
    }
    return hasServerKeys || !joins
  }

  /// The names and addresses by which a host argument can refer to this node.
  var addresses: [String] {
    let sources = ["node-name", "node-ip", "node-external-ip"].flatMap { self[$0] }
    return sources.compactMap(\.text).flatMap { $0.split(separator: ",") }.map { $0.lowercased() }
  }

  func flags(_ key: String, _ draft: inout SpecDraft) -> [Flag] {
    self[key].flatMap { FlagReader.flags(in: $0, &draft) }
  }

  /// Returns the values of a key that corresponds to a component flag.
  func flags(_ key: String, as name: String) -> [Flag] {
    self[key].map { Flag(name: name, value: $0.text ?? "", source: $0) }
  }
}
