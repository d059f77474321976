// SPDX-License-Identifier: Apache-2.0

/// How running hosts are upgraded, restarted and rebooted.
package struct UpgradeSpec: Sendable, Equatable {
  package var pods: PodsDuringUpgrade = .move
  /// The timeout for draining a node, in seconds.
  package var drainTimeout: Int
  /// How many workers may restart at once; nil: a tenth of them, and at least one.
  package var maxUnavailable: Int?
  package var between = RolloutChecksSpec()

  package init(drainTimeout: Int = 600) {
    self.drainTimeout = drainTimeout
  }
}

/// Whether pods stay on a node while its kubelet is upgraded to another minor.
package enum PodsDuringUpgrade: String, Sendable, CaseIterable, Codable {
  case move
  case stay
}
