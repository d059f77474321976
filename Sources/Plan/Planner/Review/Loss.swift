// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// Something that a plan destroys, and that no later run can bring back.
package struct Loss: Sendable, Hashable, Encodable {
  package enum Kind: String, Sendable, CaseIterable, Encodable {
    case wipedHost
    /// `ProtectedData` is deleted from a host that stays in the cluster.
    case deletedData
    /// etcd keeps fewer copies of its data.
    case fewerMembers
    /// The data remains on a disk that no longer belongs to any node.
    case strandedVolume
    case deletedVolume
    case deletedSecret
    /// A chart uninstalls itself with a hook whose deletions no plan can predict.
    case deleteHook
    /// A finalizer waits for a controller whose deletions no plan can predict.
    case finalizer
    /// The lost item is newer than the data or the credentials of a restore.
    case discarded
  }

  package let kind: Kind
  /// `worker-1`, `secret/db -n shop`.
  package let name: String
  /// What is lost, or why: `it goes with statefulset/db`.
  package let detail: String
  /// Whether neither the edit nor the command asks for the loss, so that `--yes` does not cover it.
  package let isSideEffect: Bool

  package init(_ kind: Kind, _ name: String, detail: String, isSideEffect: Bool = false) {
    self.kind = kind
    self.name = name
    self.detail = detail
    self.isSideEffect = isSideEffect
  }
}

extension Loss: CustomStringConvertible {
  static let heading = "Cannot be undone"

  var verb: String {
    switch kind {
    case .wipedHost: "wipe"
    case .strandedVolume: "strand"
    case .fewerMembers: "shrink"
    case .deletedData, .deletedVolume, .deletedSecret, .finalizer: "delete"
    case .deleteHook: "run"
    case .discarded: "discard"
    }
  }

  package var description: String { TerminalText.escape("\(verb) \(name): \(detail)") }
}

extension Loss {
  init(_ directory: ProtectedData, at path: String, on host: String) {
    self =
      directory == .pods
      ? Self(nodeOf: host) : Self(.deletedData, "\(host):\(path)", detail: directory.contents)
  }

  init(wiping host: String, by manifest: [ManifestEntry]) {
    let directories: [ProtectedData] = manifest.compactMap { ProtectedData(deletedWith: $0) }
    let named: [String] = ProtectedData.allCases.filter(directories.contains).map(\.contents)
    let rest: String = "all \(named.isEmpty ? "" : "the rest ")of the cluster's data there"
    self.init(.wipedHost, host, detail: (named + [rest]).joined(separator: "; "))
  }

  init(nodeOf host: String) {
    self.init(.wipedHost, host, detail: "its node, with the data of its pods")
  }
}

extension ProtectedData {
  fileprivate var contents: String {
    switch self {
    case .etcd: "etcd's data, also from before restores"
    case .snapshots: "the snapshots of etcd"
    case .auditLogs: "the audit logs"
    case .pods: "the data of its pods"
    }
  }
}

extension EtcdPlan {
  var losses: [Loss] {
    guard hosts.count < voterCount else { return [] }
    return [
      Loss(.fewerMembers, "etcd", detail: "from \(voterCount) voting members to \(hosts.count)")
    ]
  }
}

extension HostPlan {
  /// Returns the data that the removals delete from a host with this manifest.
  func losses(by manifest: [ManifestEntry]) -> [Loss] {
    let removed: Set<ResourceID> = Set(changes.filter { $0.action == .remove }.map(\.id))
    return manifest.filter { removed.contains($0.id) }.compactMap { entry -> Loss? in
      ProtectedData(deletedWith: entry).map { Loss($0, at: entry.id.name, on: host) }
    }
  }
}

extension ClusterPlan {
  /// Returns what the removals of this plan and of its later upgrades destroy.
  func derivedLosses(_ observedState: ObservedState) -> [Loss] {
    let hosts: [HostPlan] = stages.flatMap(\.hosts) + later.flatMap(\.hosts)
    let objects: [ObjectChange] = stages.flatMap(\.objects) + later.flatMap(\.objects)
    var all: [Loss] = Removal(observedState).losses + observedState.rebuildLosses
    all += (observedState.etcd?.losses ?? []) + SwitchChecks.losses(observedState)
    for part in hosts { all += part.losses(by: observedState.manifests[part.host] ?? []) }
    return (all + objects.flatMap(\.losses)).distinct
  }

  /// - Throws: `Failure` (`state`) if a part of the plan cannot be undone.
  package func requireNoLosses() throws {
    guard !losses.isEmpty else { return }
    throw Failure(
      .state,
      "--no-destroy refuses this plan, because a part of it cannot be undone",
      why: losses.map(\.description).joined(separator: "\n"),
      remedy: "correct the spec; or, if you want this, run `kubewright up` without --no-destroy"
    )
  }

  /// Checks that the plan can be approved unread.
  /// - Throws: `Failure` (`state`) if it has a loss that the user has not asked for.
  package func requireNoSideEffects() throws {
    let unasked: [Loss] = losses.filter(\.isSideEffect)
    guard !unasked.isEmpty else { return }
    throw Failure(
      .state,
      "--yes does not cover this plan, because it destroys more than you have asked for",
      why: unasked.map(\.description).joined(separator: "\n"),
      remedy: "if you want this, run the command in a terminal without --yes\n  for `up`, you can "
        + "also review `kubewright plan --save FILE`, and run `kubewright up --plan FILE`"
    )
  }
}
