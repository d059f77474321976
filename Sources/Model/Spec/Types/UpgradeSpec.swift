// SPDX-License-Identifier: Apache-2.0

/// How running hosts are upgraded, restarted and rebooted.
package struct UpgradeSpec: Sendable, Equatable {
  package var pods: PodsDuringUpgrade
  /// The number of seconds in which the pods of a node must leave it.
  package var drainTimeout: Int
  /// How many workers may restart at once; nil: a tenth of them, and at least one.
  package var maxUnavailable: Int?
  package var between = BetweenSpec()

  package init(
    pods: PodsDuringUpgrade = .move,
    drainTimeout: Int = 600,
    maxUnavailable: Int? = nil
  ) {
    self.pods = pods
    self.drainTimeout = drainTimeout
    self.maxUnavailable = maxUnavailable
  }
}

/// Where pods are while the kubelet of their node gets another minor.
package enum PodsDuringUpgrade: String, Sendable, CaseIterable, Codable {
  case move
  case stay
}
