// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values
import YAML

/// The file in which kubectl looks for clusters.
package struct KubeconfigFile: Sendable {
  package let path: String
  /// The other files in `KUBECONFIG`; an entry in the first file shadows their entries of the same
  /// name.
  private let others: [String]
  /// The absolute path of the cluster's state directory.
  private let state: String

  /// The file that kubectl writes to: the first of `KUBECONFIG`, or else `~/.kube/config`.
  ///
  /// `state` is the state directory of the cluster to add or remove.
  package init(environment: [String: String], state: String) {
    let files = (environment["KUBECONFIG"] ?? "").split(separator: ":").map(String.init)
    path = files.first ?? "\(environment["HOME"] ?? "/root")/.kube/config"
    others = Array(files.dropFirst())
    self.state = Self.resolved(state)
  }

  /// Adds a cluster, its user and a context, all with one name, and makes the context current.
  ///
  /// The cluster's own entries are replaced, and all others stay.
  ///
  /// - Returns: the name: `name`, or `name-2` and so on if another cluster uses that.
  /// - Throws: `Failure` if the file cannot be understood or written. It is unchanged then.
  package func add(_ kubeconfig: Sensitive, as name: String) throws -> String {
    let file = Self.resolved(path)
    let remedy =
      "correct the file, or write the kubeconfig to a separate file: kubewright kubeconfig > "
      + "\(name).kubeconfig"
    let all = try Self.read(try present(file), path: file, remedy: remedy)
    let own = try Self.read(kubeconfig.revealText(), path: file, remedy: remedy)
    let entries = entries(all, own)
    let name = entries.present(name) ?? entries.free(name)
    let text = try Self.text(of: merged(all, own, name: name), path: file, remedy: remedy)
    try Files.makeDirectory(file.parentDirectory)
    try AtomicFile.write(Array(text.utf8), to: file)
    return name
  }

  /// Removes the cluster, the user and the context that `add` created from `kubeconfig`.
  ///
  /// - Returns: their name; nil if the cluster was not there.
  /// - Throws: `Failure` if the file cannot be understood or written. It is unchanged then.
  package func remove(_ kubeconfig: Sensitive, as name: String) throws -> String? {
    let file = Self.resolved(path)
    let remedy = "run `kubectl config delete-context \(name)`"
    var all = try Self.read(try present(file), path: file, remedy: remedy)
    let own = try Self.read(kubeconfig.revealText(), path: file, remedy: remedy)
    guard let name = entries(all, own).present(name),
      all["clusters"]?.items.contains(where: { $0["name"]?.text == name }) == true
    else { return nil }
    if all["current-context"]?.text == name { all["current-context"] = nil }
    for list in ["clusters", "users", "contexts"] {
      guard let items = all[list]?.items else { continue }
      all[list]?.content = .sequence(items.filter { $0["name"]?.text != name })
    }
    try AtomicFile.write(Array(try Self.text(of: all, path: file, remedy: remedy).utf8), to: file)
    return name
  }

  private func entries(_ all: YAMLNode, _ own: YAMLNode) -> KubeconfigEntries {
    // Ignore unreadable files: kubectl cannot use their entries either, so no name can collide.
    let rest = others.compactMap { try? Self.read(try present($0), path: $0, remedy: "") }
    return KubeconfigEntries(files: [all] + rest, cluster: cluster(of: own))
  }

  private func cluster(of own: YAMLNode) -> YAMLNode {
    let cluster = own["clusters"]?.items.first?["cluster"] ?? YAMLNode(content: .mapping([]))
    return KubeconfigEntries.marked(cluster, state: state)
  }

  /// Resolves symbolic links, so that an atomic write does not replace a link with a file.
  ///
  /// A path that does not exist is returned unchanged.
  private static func resolved(_ path: String) -> String {
    let target = realpath(path, nil)
    defer { free(target) }
    return target.map { String(cString: $0) } ?? path
  }

  /// The text of the file; empty if there is none.
  /// - Throws: `Failure` if it exists and cannot be read: it may hold other clusters.
  private func present(_ file: String) throws -> String {
    guard access(file, F_OK) == 0 else { return "" }
    do {
      return String(decoding: try Data(contentsOf: URL(filePath: file)), as: UTF8.self)
    } catch {
      throw Failure(
        .state,
        "cannot read \(file)",
        why: Failure.reason(of: error),
        remedy: "correct its permissions, or set KUBECONFIG to another file"
      )
    }
  }

  /// Returns the kubeconfig `present` with the cluster of `new` added.
  private func merged(_ present: YAMLNode, _ new: YAMLNode, name: String) -> YAMLNode {
    var all = present
    if all["apiVersion"] == nil { all["apiVersion"] = .text("v1") }
    if all["kind"] == nil { all["kind"] = .text("Config") }
    all["clusters"] = all["clusters"].replacing(name, key: "cluster", cluster(of: new))
    if let user = new["users"]?.items.first?["user"] {
      all["users"] = all["users"].replacing(name, key: "user", user)
    }
    // Keep the existing context, because the user may have set its namespace.
    var context =
      all["contexts"]?.items.first { $0["name"]?.text == name }?["context"]
      ?? YAMLNode(content: .mapping([]))
    context["cluster"] = .text(name)
    context["user"] = .text(name)
    all["contexts"] = all["contexts"].replacing(name, key: "context", context)
    all["current-context"] = .text(name)
    return all
  }

  private static func read(_ text: String, path: String, remedy: String) throws -> YAMLNode {
    let root: YAMLNode?
    do throws(YAMLError) {
      root = try YAMLReader.document(text, file: path)
    } catch { throw unchanged(path, "\(error.diagnostic)", remedy) }
    guard let root, !root.isNull else { return YAMLNode(content: .mapping([])) }
    guard case .mapping = root.content else {
      throw unchanged(path, "it is not a kubeconfig", remedy)
    }
    return root
  }

  private static func text(of root: YAMLNode, path: String, remedy: String) throws -> String {
    guard let text = YAMLWriter.text(of: root) else {
      throw unchanged(path, "out of memory", remedy)
    }
    return text
  }

  private static func unchanged(_ path: String, _ why: String, _ remedy: String) -> Failure {
    Failure(.invalidInput, "cannot change \(path)", why: why, remedy: remedy)
  }
}

extension YAMLNode? {
  /// Returns the list of named entries, in which `value` replaces the entry with this name.
  fileprivate func replacing(_ name: String, key: String, _ value: YAMLNode) -> YAMLNode {
    var items = self?.items ?? []
    let entry = YAMLNode(
      content: .mapping([YAMLEntry("name", .text(name)), YAMLEntry(key, value)])
    )
    if let index = items.firstIndex(where: { $0["name"]?.text == name }) {
      items[index] = entry
    } else {
      items.append(entry)
    }
    return YAMLNode(content: .sequence(items))
  }
}
