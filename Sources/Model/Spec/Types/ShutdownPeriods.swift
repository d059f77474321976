// SPDX-License-Identifier: Apache-2.0

import Values

/// The seconds that pods get when their host shuts down: the spec's, or else Kubewright's.
package struct ShutdownPeriods: Sendable {
  package static let totalField = "shutdownGracePeriod"
  package static let criticalField = "shutdownGracePeriodCriticalPods"

  package let total: Double
  /// The final part of the total period, for critical pods; the kubelet rejects a value above the
  /// total.
  package let critical: Double

  package init(of kubelet: ComponentSettings) {
    // Null leaves the field to the kubelet, whose default is 0.
    func seconds(_ field: String) -> Double? {
      kubelet.config[field].map { $0.string.flatMap(GoSyntax.seconds) ?? 0 }
    }
    let total = seconds(Self.totalField) ?? 30
    self.total = total
    critical = seconds(Self.criticalField) ?? (total >= 10 ? 10 : (total / 3).rounded(.down))
  }
}
