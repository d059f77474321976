// SPDX-License-Identifier: Apache-2.0

import Manifests
import Planner
import Releases
package import Spec
import Values

/// Finds the objects that stay although the spec no longer has them, because another tool manages
/// them.
package struct OwnershipTransfer: Sendable {
  /// The charts that the spec hands over to another tool, such as Helm or Flux.
  let handedOver: [ChartSpec]
  let record: ChartRecord
  /// The recorded releases that Kubewright no longer installs.
  let leaving: [ChartSpec]

  /// The releases being removed that have a Secret with delete hooks.
  package var chartsWithHooks: [ChartSpec] {
    leaving.filter { record.deleteHooks(of: $0) == .stored }
  }

  /// Returns the sorted releases that have objects among `removals`.
  package static func releases(of removals: [ObjectRemoval]) -> [String] {
    Set(removals.compactMap { $0.live?.release }).subtracting([""]).sorted()
  }

  /// Returns the removals, with a hand-over instead of a deletion for objects that another tool
  /// manages.
  ///
  /// A release is handed over as a whole: tools do not write to unchanged objects, so only some of
  /// its objects may show the new owner.
  func sparing(_ orphans: Orphans) -> [ObjectRemoval] {
    var removals = orphans.removals
    var evidence: Set<Int> = []
    let objects = removals.map { $0.live ?? APIObject([:], reason: "") }
    let groups = Dictionary(grouping: objects.indices) {
      objects[$0].release.isEmpty ? objects[$0].identity : objects[$0].release
    }
    for (_, indices) in groups.sorted(by: { $0.key < $1.key }) {
      let release = objects[indices[0]].release
      let revised: String? = orphans.revisions[release]
      let tools: [ChartSpec.Manager?] = indices.map {
        namedSuccessor(of: release) ?? objects[$0].successor(helmRevisedAt: revised)
      }
      // Any other tool takes precedence over Helm, because Flux also writes Helm's release records.
      let found = tools.compactMap(\.self)
      guard let tool = found.first(where: { $0 != .helm }) ?? found.first else { continue }
      // Field ownership passes only to Helm, or to a tool that the spec names. A detected
      // controller may apply only part of an object, which would delete the other fields if it
      // owned them.
      let withFields = tool == .helm || handedOver.contains { $0.release == release }
      for (index, shown) in zip(indices, tools) {
        removals[index].handOver(to: tool, withFields: withFields)
        if shown == tool { evidence.insert(index) }
      }
    }
    // The objects that identify the tool are handed over last, so that the tool can still be
    // detected after an interrupted run.
    let order = removals.indices.filter { !evidence.contains($0) } + evidence.sorted()
    return order.map { removals[$0] }
  }

  /// Returns the tool that the spec or the record names for a release.
  package func namedSuccessor(of release: String) -> ChartSpec.Manager? {
    handedOver.first { $0.release == release }?.manager
      ?? leaving.first { $0.release == release }.flatMap(record.successor)
  }
}

extension ObjectRemoval {
  fileprivate mutating func handOver(to tool: ChartSpec.Manager, withFields: Bool) {
    guard let live else { return }
    keep()
    successor = tool
    change.note = nil
    change.summary = "kept, and left to \(tool.title)"
    change.reason = "The spec hands it over to \(tool.title), or \(tool.title) has taken it over."
    if withFields { patch = tool.patch(receiving: live) }
    if !live.words(of: APIObject.generatedKey).isEmpty {
      change.note = "\(tool.title) may generate it anew, unless its values set these secrets"
    }
  }
}
