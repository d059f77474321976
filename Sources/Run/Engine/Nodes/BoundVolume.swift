// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Planner
import Values

/// A PersistentVolume that holds a claim's data, and that only some nodes can use.
struct BoundVolume: Sendable {
  private let name: String
  private let claim: String
  private let path: String?
  /// A node must fit one of them.
  private let terms: [JSONValue]

  /// Returns nil for other volumes.
  init?(_ volume: JSONValue) {
    let spec = volume["spec"]
    guard let reference = spec?["claimRef"], let claim = reference["name"]?.string,
      let terms = spec?["nodeAffinity"]?["required"]?["nodeSelectorTerms"]?.array
    else { return nil }
    name = volume["metadata"]?["name"]?.string ?? ""
    self.claim = "\(reference["namespace"]?.string ?? "")/\(claim)"
    path = (spec?["local"] ?? spec?["hostPath"])?["path"]?.string
    self.terms = terms
  }

  /// Returns the loss if all nodes that can use the volume are `leaving`.
  ///
  /// `nodes` has the metadata of each.
  func loss(without leaving: Set<String>, among nodes: [JSONValue]) -> Loss? {
    let serving = nodes.filter(fits).compactMap { $0["name"]?.string }
    guard !serving.isEmpty, leaving.isSuperset(of: serving) else { return nil }
    return Loss(
      .strandedVolume,
      "persistentvolume/\(name)",
      detail: "only \(ShortList.of(serving)) can serve the claim \(claim)"
        + (path.map { ", from \($0)" } ?? "")
    )
  }

  /// Source: NodeSelectorTerm in the API reference of Kubernetes.
  private func fits(_ node: JSONValue) -> Bool {
    terms.contains { term in
      let labels = (term["matchExpressions"]?.array ?? []).map {
        Self.holds($0, for: node["labels"]?[$0["key"]?.string ?? ""]?.string)
      }
      let fields = (term["matchFields"]?.array ?? []).map {
        Self.holds($0, for: node["name"]?.string)
      }
      return Set(labels + fields) == [true]
    }
  }

  private static func holds(_ requirement: JSONValue, for value: String?) -> Bool {
    let values = (requirement["values"]?.array ?? []).compactMap(\.string)
    let numbers = [value, values.first].compactMap { $0.flatMap { Int($0) } }
    return switch requirement["operator"]?.string {
    case "In": values.contains { $0 == value }
    case "NotIn": !values.contains { $0 == value }
    case "Exists": value != nil
    case "DoesNotExist": value == nil
    case "Gt": numbers.count == 2 && numbers[0] > numbers[1]
    case "Lt": numbers.count == 2 && numbers[0] < numbers[1]
    default: false
    }
  }
}

extension ClusterClients {
  func volumes(strandedWithout leaving: Set<String>) async throws -> [Loss] {
    guard !leaving.isEmpty else { return [] }
    return try await withAnyAPI { api in
      let volumes = try await api.list("/api/v1/persistentvolumes") { BoundVolume($0) }
      guard volumes.contains(where: { $0 != nil }) else { return [] }
      let nodes = try await api.skim("/api/v1/nodes") { $0["metadata"] ?? .null }
      return volumes.compactMap { $0?.loss(without: leaving, among: nodes) }
    }
  }
}
