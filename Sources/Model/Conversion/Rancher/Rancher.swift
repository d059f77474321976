// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Two installers that share a file format, but have different defaults.
package enum RancherTool: String, Sendable, CaseIterable {
  case k3s
  case rke2

  var title: String { self == .k3s ? "k3s" : "RKE2" }
}

/// Converts config.yaml, config.yaml.d and registries.yaml of k3s and RKE2.
///
/// Sources: docs.k3s.io/cli/server and docs.rke2.io/reference/server_config.
struct Rancher: Tool {
  static let title = "k3s or RKE2"

  private let documents: [Source]

  init(documents: [Source], files: [InputFile]) {
    self.documents = documents
  }

  var name: Source? { nil }
  var version: Source? { nil }

  static func recognizes(_ files: [InputFile]) -> Bool {
    files.contains { $0.mayBeYAML && ((try? $0.yaml()) ?? []).contains(where: isOwn) }
  }

  /// Returns a configuration file's documents; the same directory also holds a kubeconfig, and
  /// often policies and manifests.
  static func documents(of file: InputFile) throws -> [YAMLNode]? {
    guard file.mayBeYAML else { return nil }
    let nodes = try file.yaml()
    return nodes.contains(where: isOwn) || nodes.allSatisfy(\.isNull) ? nodes : nil
  }

  private static func isOwn(_ node: YAMLNode) -> Bool {
    if RancherRegistries.recognizes(node) { return true }
    return node["apiVersion"] == nil
      && node.entries.contains { $0.value.entries.isEmpty && RancherKeys.isKnown($0.key) }
  }

  func convert(into draft: inout SpecDraft, choices: Conversion.Choices) throws {
    let filled = documents.filter { !$0.members.isEmpty }
    let lists = filled.filter { RancherRegistries.recognizes($0.node) }
    let nodes = RancherNode.all(
      in: filled.filter { !RancherRegistries.recognizes($0.node) },
      &draft
    )
    guard let root = nodes.first(where: \.isServer)?.root ?? filled.first else { return }
    for document in filled { draft.emptyIsUnset(in: document) }
    for node in nodes {
      try Task.checkCancellation()
      RancherKeys.explain(node, &draft)
    }
    let tool = choices.tool ?? guess(nodes, root, &draft)
    if !nodes.contains(where: \.isServer) {
      draft.warn(root, "no file configures a server, so the spec has the defaults of \(tool.title)")
    }
    draft.remark(
      root,
      routine: "the service's flags",
      "only these files were read: check \(tool.title)'s service for flags and variables"
        + (lists.isEmpty ? ", and name registries.yaml too if you have one" : "")
    )
    let cluster = RancherCluster(tool: tool, nodes: nodes, root: root)
    cluster.convert(into: &draft)
    try RancherHosts(cluster: cluster, logins: choices.logins).convert(into: &draft)
    for list in lists { RancherRegistries.convert(list, into: &draft) }
  }

  private func guess(_ nodes: [RancherNode], _ root: Source, _ draft: inout SpecDraft)
    -> RancherTool
  {
    var signs: [(tool: RancherTool, why: String)] = []
    for node in nodes {
      for key in node.keys {
        guard let tool = RancherKeys.tool(of: key, node[key].compactMap(\.text)) else { continue }
        signs.append((tool, "of the key \(key)"))
      }
    }
    for part in documents.flatMap({ $0.position.file.lowercased().split(separator: "/").reversed() }
    ) {
      for tool in RancherTool.allCases where part.contains(tool.rawValue) {
        signs.append((tool, "of the path"))
      }
    }
    let sign = signs.first ?? (tool: .k3s, why: "nothing points to RKE2")
    let other: RancherTool = sign.tool == .k3s ? .rke2 : .k3s
    let message =
      "assumed \(sign.tool.title) and its defaults, because \(sign.why): for \(other.title), pass "
      + "--tool \(other.rawValue)"
    if Set(signs.map { $0.tool }).count == 1 {
      draft.remark(root, message)
    } else {
      draft.warn(root, message)
    }
    return sign.tool
  }
}
