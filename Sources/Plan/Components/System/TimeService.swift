// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// Time synchronization: the host's own service, or chrony if it has none.
///
/// A service that already runs stays unchanged. Containers and switches need none, because
/// something else sets their clock.
package enum TimeService: Component {
  private static let reason = "Keeps the clock correct: certificates and leases depend on it."

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard !context.isEOS, let unit = unit(context) else { return [] }
    let service = Resource.unit(Unit(name: unit, reason: reason))
    // The service is part of the desired state even if the host already has it; otherwise the next
    // run would remove what the first run installed.
    return (packages(for: unit, context) + [service]).staged(.prepare)
  }

  private static func packages(for unit: String, _ context: HostContext) -> [Resource] {
    guard isChrony(unit), let manager = context.packageManager else { return [] }
    return [.package(Package(name: "chrony", manager: manager.rawValue, reason: reason))]
  }

  /// Returns the service that must run; nil for none.
  private static func unit(_ context: HostContext) -> String? {
    let facts = context.facts
    if let found = facts.timeService ?? facts.idleTimeService {
      // On Debian, chrony.service and chronyd.service are the same unit, so always use one name.
      guard isChrony(found), let manager = context.packageManager else {
        return found.hasSuffix(".service") ? found : nil
      }
      return chrony(manager)
    }
    let isConnected =
      context.cluster.network.isIPv6 ? facts.ipv6Route != nil : facts.hasDefaultRoute
    guard let manager = context.packageManager, isConnected else { return nil }
    return chrony(manager)
  }

  private static func isChrony(_ unit: String) -> Bool { unit.hasPrefix("chrony") }

  private static func chrony(_ manager: PackageManager) -> String {
    manager == .apt ? "chrony.service" : "chronyd.service"
  }
}
