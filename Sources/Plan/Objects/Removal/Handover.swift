// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Planner
import Releases
import Spec
import Values

/// Finds the objects that stay although the spec no longer has them, because another tool has them.
struct Handover: Sendable {
  /// The entries of the spec that name another tool.
  let handedOver: [ChartSpec]
  /// The tools of the handovers that earlier runs have not finished, by release.
  var begun: [String: ChartSpec.Manager] = [:]
  let api: KubernetesAPI

  /// Returns the removals with a hand-over in the place of each deletion of another tool's object.
  ///
  /// A release passes as a whole, because tools do not write the objects that need no change.
  func sparing(_ removals: [ObjectRemoval]) async throws -> [ObjectRemoval] {
    var removals = removals
    var proofs: Set<Int> = []
    let objects = removals.map { $0.live ?? APIObject([:], reason: "") }
    let groups = Dictionary(grouping: objects.indices) {
      objects[$0].release.isEmpty ? objects[$0].identity : objects[$0].release
    }
    for (_, indices) in groups.sorted(by: { $0.key < $1.key }) {
      let release = objects[indices[0]].release
      let tools = try await successors(of: indices.map { objects[$0] }, in: release)
      // Flux also writes Helm's records.
      let found = tools.compactMap(\.self)
      guard let tool = found.first(where: { $0 != .helm }) ?? found.first else { continue }
      // A controller may apply only a part of an object, and would then drop all our fields.
      let withFields = tool == .helm || handedOver.contains { $0.release == release }
      for (index, shown) in zip(indices, tools) {
        removals[index].handOver(to: tool, withFields: withFields)
        if shown == tool { proofs.insert(index) }
      }
    }
    // The objects that show the tool go last, so that an interrupted run still finds one.
    let order = removals.indices.filter { !proofs.contains($0) } + proofs.sorted()
    return order.map { removals[$0] }
  }

  /// Returns the tool that the spec or the record names for a release.
  func namedSuccessor(of release: String) -> ChartSpec.Manager? {
    handedOver.first { $0.release == release }?.manager ?? begun[release]
  }

  /// Returns the tool that is named for a release, or else the one that each object shows.
  func successors(of objects: [APIObject], in release: String) async throws -> [ChartSpec.Manager?]
  {
    if let tool = namedSuccessor(of: release) { return objects.map { _ in tool } }
    let revised = try await lastRevision(of: release)
    return objects.map { $0.successor(helmRevisedAt: revised) }
  }

  /// Returns when Helm last installed or upgraded a release, or tried to.
  private func lastRevision(of release: String) async throws -> String? {
    // The names come from annotations, which the API server does not validate.
    guard let names = release.wholeMatch(of: #/([a-z0-9-]+)/([a-z0-9.-]+)/#)?.output else {
      return nil
    }
    let selector = "labelSelector=owner%3Dhelm%2Cname%3D\(names.2)"
    let times = try await api.list("/api/v1/namespaces/\(names.1)/secrets?\(selector)") {
      $0["metadata"]?["creationTimestamp"]?.string ?? ""
    }
    return times.max()
  }
}

extension ObjectRemoval {
  fileprivate mutating func handOver(to tool: ChartSpec.Manager, withFields: Bool) {
    guard let live else { return }
    keep()
    successor = tool
    change.summary = "kept, and left to \(tool.title)"
    change.reason = "The spec hands it over to \(tool.title), or \(tool.title) has taken it over."
    if withFields { patch = tool.patch(receiving: live) }
    if !live.words(of: APIObject.generatedKey).isEmpty {
      change.note = "\(tool.title) may generate it anew, unless its values set these secrets"
    }
  }
}
