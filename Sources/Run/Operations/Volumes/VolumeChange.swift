// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import Manifests
package import Planner
import Values

/// What `kubewright volume` does to some claims of one namespace: the result of all its checks.
package struct VolumeChange: Sendable {
  struct Item: Sendable {
    let object: VolumeView
    let claim: String
    let path: String
    /// The worker that has its data; nil if that is gone.
    let origin: String?
    /// Whether an interrupted run has deleted the object.
    let isReleased: Bool
    /// The data from a backup; nil for that of `origin`.
    var copy: SavedVolumes.Copy?
    var size = DataSize(kibibytes: 0)
  }

  var items: [Item]
  let host: String
  let node: String
  let pods: [PodView]
  /// Has the items' copies.
  let backup: BackupVolumes?

  /// The volumes that get other data, or their data on another host.
  var changing: [Item] { items.filter { $0.copy != nil || $0.origin != host } }

  /// The volumes whose objects are made again, which keeps pods away meanwhile.
  var rebound: [Item] { items.filter { $0.copy != nil || $0.origin != host || $0.isReleased } }

  package var isEmpty: Bool { rebound.isEmpty }

  package var lines: [PlanLine] {
    var sentences: [String] = items.map { item in
      let title: String = "\(item.claim) (\(item.size))"
      if let copy = item.copy {
        let binding: String = item.origin == host ? "" : ", and is bound there"
        let sender: String = copy.host == host ? "" : ", with the copy from \(copy.host)"
        return "\(title) on \(host) goes back in time to \(copy.time)\(sender)\(binding)"
      }
      guard let origin = item.origin, origin != host else {
        return "\(item.claim) stays on \(host)"
      }
      return "\(title) moves from \(origin) to \(host); \(origin) keeps its files"
    }
    if !changing.isEmpty {
      sentences.append("files that \(host) already has in that place are set aside")
    }
    if !pods.isEmpty, !isEmpty {
      let names: String = NameList.of(pods.map(\.qualifiedName))
      sentences.append("pods are deleted, and their replacements wait for the data: \(names)")
    }
    return .section("Volumes", sentences.map { TerminalText.escape($0) })
  }

  /// Returns why the pods could not follow their volumes; `pinned` are all claims on other nodes.
  func fault(pinned: Set<String>) -> Failure? {
    guard !rebound.isEmpty else { return nil }
    let listed: Set<String> = Set(items.map(\.claim))
    for pod in pods where pod.node != nil {
      let name: String = TerminalText.escape(pod.qualifiedName)
      guard pod.controller != nil else {
        return Failure(
          .preflight,
          "the pod \(name) has no controller that would start it again",
          remedy: "save its manifest and delete it; create it again after this command"
        )
      }
    }
    let used: [String] = pods.flatMap { pod in pod.claims.map { "\(pod.namespace)/\($0)" } }
    let behind: [String] = pinned.intersection(used).subtracting(listed).sorted()
    guard !behind.isEmpty else { return nil }
    return Failure(
      .preflight,
      "the claim's pods also use volumes that are not on \(host)",
      remedy: "name these claims too: \(TerminalText.escape(behind.joined(separator: " ")))"
    )
  }
}
