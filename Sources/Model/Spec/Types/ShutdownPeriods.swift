// SPDX-License-Identifier: Apache-2.0

import Values

/// The grace periods for pods when their host shuts down, in seconds: from the spec, or
/// Kubewright's defaults.
package struct ShutdownPeriods: Sendable {
  package static let totalField = "shutdownGracePeriod"
  package static let criticalField = "shutdownGracePeriodCriticalPods"

  package let total: Double
  /// The final part of the total period, for critical pods; the kubelet rejects a value above the
  /// total.
  package let critical: Double

  package init(of kubelet: ComponentSettings) {
    // A null selects the kubelet's default, which is 0.
    func seconds(_ field: String) -> Double? {
      kubelet.config[field].map { $0.string.flatMap(GoSyntax.seconds) ?? 0 }
    }
    let total = seconds(Self.totalField) ?? 30
    self.total = total
    critical = seconds(Self.criticalField) ?? (total >= 10 ? 10 : (total / 3).rounded(.down))
  }
}
