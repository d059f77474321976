// SPDX-License-Identifier: Apache-2.0

import Essentials
import YAML

/// Determines which kubeconfig entries belong to a cluster, and which entry name the cluster can
/// use.
struct KubeconfigEntries {
  /// The name of the extension in which a cluster's entry records its state directory.
  private static let mark = "kubewright"

  private let files: [YAMLNode]
  /// The entry names that refer to this cluster, and to no other cluster in any file.
  private let own: Set<String>

  /// Finds the entries that match `cluster`, which is this cluster's entry as `marked` returns it.
  init(files: [YAMLNode], cluster: YAMLNode) {
    self.files = files
    let entries = files.flatMap { $0["clusters"]?.items ?? [] }
    let others = entries.filter { !Self.isSame($0["cluster"], as: cluster) }
    own = Set(entries.compactMap { $0["name"]?.text })
      .subtracting(others.compactMap { $0["name"]?.text })
  }

  /// Returns the entry of a cluster with the path of its state directory.
  static func marked(_ cluster: YAMLNode, state: String) -> YAMLNode {
    let details = YAMLNode(content: .mapping([YAMLEntry("state", .text(state))]))
    let entry = [YAMLEntry("name", .text(mark)), YAMLEntry("extension", details)]
    var cluster = cluster
    cluster["extensions"] = YAMLNode(content: .sequence([YAMLNode(content: .mapping(entry))]))
    return cluster
  }

  /// Returns the name that the cluster has already: `name`, `name-2`, `name-3`, and so on.
  func present(_ name: String) -> String? {
    own.filter {
      $0 == name || $0.hasPrefix("\(name)-") && Int($0.dropFirst(name.count + 1)) != nil
    }
    .filter { !isUsedByOthers($0) }.min()
  }

  /// Returns the first of `name`, `name-2`, `name-3`, … that no entry has or refers to.
  func free(_ name: String) -> String {
    let taken = Set(["clusters", "users"].flatMap(entries).compactMap { $0["name"]?.text })
    var candidate = name
    var number = 1
    while taken.contains(candidate) || isUsedByOthers(candidate) {
      number += 1
      candidate = "\(name)-\(number)"
    }
    return candidate
  }

  /// Whether a context of another cluster has this name, or refers to it.
  private func isUsedByOthers(_ name: String) -> Bool {
    entries("contexts").contains { entry in
      let cluster = entry["context"]?["cluster"]?.text
      return !own.contains(cluster ?? "")
        && [entry["name"]?.text, cluster, entry["context"]?["user"]?.text].contains(name)
    }
  }

  private func entries(_ list: String) -> [YAMLNode] { files.flatMap { $0[list]?.items ?? [] } }

  /// Whether two kubeconfig entries describe the same cluster.
  ///
  /// Two of the CA, the server address and the state directory must match, because each can change
  /// or be shared. A restored copy has the same CA, and two sites may have the same private
  /// address. For an entry without a state directory, the CA alone decides.
  private static func isSame(_ found: YAMLNode?, as cluster: YAMLNode) -> Bool {
    guard let found else { return false }
    let sharesCA = !authorities(of: found).isDisjoint(with: authorities(of: cluster))
    guard let directory = state(of: found) else { return sharesCA }
    let sameServer = found["server"]?.text == cluster["server"]?.text
    return [sharesCA, sameServer, directory == state(of: cluster)].count { $0 } >= 2
  }

  private static func state(of cluster: YAMLNode) -> String? {
    cluster["extensions"]?.items.first { $0["name"]?.text == mark }?["extension"]?["state"]?.text
  }

  /// Returns the cluster's CAs; there are two while a CA is being replaced.
  private static func authorities(of cluster: YAMLNode) -> Set<Substring> {
    let data = Data(base64Encoded: cluster["certificate-authority-data"]?.text ?? "") ?? Data()
    let text = String(decoding: data, as: UTF8.self).filter { !$0.isWhitespace }
    return Set(text.split(separator: "-----ENDCERTIFICATE-----"))
  }
}
