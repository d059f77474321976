// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec

extension HostState {
  /// The services that write to their node only when they start: the kubelet creates it, and the
  /// daemon of a pod network adds its address.
  private static let registering = Set(
    (CNIType.allCases.compactMap { NetworkSpec(cni: $0).podNetwork?.daemon?.unit })
      .map { ResourceID(kind: Unit.kind, name: $0) } + [Planner.kubeletUnit]
  )

  /// Returns the state with the restarts that bring back a node which somebody has deleted.
  func registeringAgain() -> HostState {
    var state = self
    for id in desired.map(\.resource.id) where Self.registering.contains(id) {
      guard !changes.contains(where: { $0.id == id && $0.action != .update }) else { continue }
      state.changes.removeAll { $0.id == id }
      state.changes.append(
        Change(
          id: id,
          action: .restart,
          summary: "the cluster does not have its node",
          reason: "A node registers only when its services start."
        )
      )
    }
    return state
  }
}
